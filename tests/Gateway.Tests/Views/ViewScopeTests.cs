using Microsoft.Extensions.Configuration;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Overview;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Views;

public sealed class ViewScopeTests
{
    private static readonly DateTimeOffset Now = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(ProblemKinds.DeadLetters, "orders/mail", "eu", true)]
    [InlineData(ProblemKinds.DeadLetters, "orders/mail", "us", false)]
    [InlineData(ProblemKinds.DeadLetters, "Orders/mail", "eu", false)]
    [InlineData(ProblemKinds.LockAwaited, "billing/orders/", "eu", false)]
    [InlineData(ProblemKinds.TasksUnattended, "billing/run", "eu", false)]
    [InlineData(ProblemKinds.NodeAway, "n2", "eu", true)]
    [InlineData(ProblemKinds.NoQuorum, null, "us", false)]
    [InlineData(ProblemKinds.RegionAway, "eu", "us", true)]
    [InlineData(ProblemKinds.SystemAway, "cache", "us", true)]
    [InlineData(ProblemKinds.SystemAway, "bus", "eu", false)]
    [InlineData(ProblemKinds.JobsFailed, "cache/orders/mail", "eu", true)]
    [InlineData(ProblemKinds.JobsFailed, "cache/billing", "eu", false)]
    [InlineData(ProblemKinds.ReaderStuck, "cache/mailer/orders%2Fevents", "eu", true)]
    [InlineData(ProblemKinds.ReaderStuck, "cache/mailer/billing", "eu", false)]
    [InlineData(ProblemKinds.Custom, """deep quorate_queue_messages{queue="orders/a",state="ready"}""", "eu", true)]
    [InlineData(ProblemKinds.Custom, """orders/ quorate_queue_messages{queue="billing",state="ready"}""", "eu", false)]
    [InlineData(ProblemKinds.Custom, "many quorate_sessions", "eu", true)]
    public void Problem_IsSelectedByItsRegionSystemAndName(string kind, string? subject, string region, bool isSelected)
    {
        var view = new ViewScope(new("orders", ["eu"], [SystemView.Own, "cache"], ["orders/"]));

        Assert.Equal(isSelected, view.Includes(new HealthProblem(kind, ProblemSeverities.Warning, subject, Now, 1, null, "", "") { Region = region }.Completed()));
    }

    [Theory]
    [InlineData("orders/a", ProblemSeverities.Warning, AlertStates.Resolved, true)]
    [InlineData("billing", ProblemSeverities.Warning, AlertStates.Firing, false)]
    [InlineData("billing", ProblemSeverities.Critical, AlertStates.Firing, true)]
    [InlineData("billing", ProblemSeverities.Critical, AlertStates.Resolved, false)]
    public void Alert_OutsideTheView_IsListedOnlyWhileItIsCritical(string queue, string severity, string state, bool isListed)
    {
        var problem = new HealthProblem(ProblemKinds.DeadLetters, severity, queue, Now, 1, null, "", "").Completed();

        Assert.Equal(isListed, new ViewScope(new("orders", [], [], ["orders/"])).Lists(new AlertView("id", problem.Kind, state, problem, null)));
    }

    [Fact]
    public void Chart_HasTheViewsTotals_AndAGapBeforeItsFirstSample()
    {
        var narrowed = SavedViewHistory.Narrow([Sample(90, 900), Sample(60, 900), Sample(55, 900), Sample(0, 900)], [Sample(60, 7)]);

        Assert.Equal([null, 7, 7, null], narrowed.Select(sample => sample.Sources[0].Depth));

        static OverviewSample Sample(int secondsAgo, double depth) =>
            new(Now.AddSeconds(-secondsAgo), true, [new(SystemView.Own, "eu", null, 0, depth, 0, null)]);
    }

    [Fact]
    public void ChannelsFile_NamesAViewInTheLastWord()
    {
        Assert.Equal((ProblemSeverities.Warning, "orders"), Read("view=orders"));
        Assert.Equal((ProblemSeverities.Critical, "orders"), Read("critical view=orders"));
        Assert.Throws<StartupException>(() => Read("view="));
        Assert.Throws<StartupException>(() => Read("view=orders critical"));

        static (string, string?) Read(string options)
        {
            var configuration = new ConfigurationBuilder().AddCommandLine([$"--Alerts:Channels=a chat http://127.0.0.1/ {options}"]).Build();
            var channel = AlertChannels.Read(configuration).All.Single().View;
            return (channel.Severity, channel.View);
        }
    }
}
