using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Operations.Overview;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Api.Binding;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>The list of open incidents while faults come and go.</summary>
public sealed class OpenIncidentRoundTests : RoundTestBase
{
    private static readonly OverviewFilter Everything = new(null, null);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Category", "Slow")]
    public async Task List_EqualsTheRouteOfAllIncidents_UnderEveryFilter(int seed)
    {
        (await Round.Cluster.Api.PutAsync(Routes.SavedView("mail"), """{"prefixes":["mail","bull:mail"]}""")).Ok();
        (await Round.Cluster.Api.PutAsync(Routes.SavedView("own"), """{"systems":["quorate"]}""")).Ok();
        var random = new Random(seed);
        var script = new FaultScript(Faults, random);
        var most = 0;
        for (var step = 0; step < 40; step++)
        {
            Action<DateTimeOffset> change = step % 4 == 3 ? script.ChangeNodes : now => script.Toggle(now);
            change(Round.Now);
            script.ChangeValues();
            if (random.Next(6) == 0)
            {
                Round.Restart();
            }

            await Round.RunAsync(random.Next(1, 30));
            foreach (var view in new[] { null, "mail", "own" })
            {
                await CompareAsync(null, view);
                await CompareAsync(Round.Cluster.Service<RegionSet>().First.Id, view);
            }

            most = Math.Max(most, Read(Everything).Count);
        }

        Assert.InRange(most, 3, int.MaxValue);
    }

    [Fact]
    public async Task Incident_CountsUntilItsAlertEnds_AndOnlyForItsReaders()
    {
        var fault = Begin(ProblemKinds.DeadLetters, "mail");
        Begin(ProblemKinds.ReaderStuck, "bus/billing/orders");
        await Round.RunAsync(15);

        var open = Read(Everything);
        Assert.Contains("chat", Assert.Single(open.Items).SentTo!);
        Assert.Equal(ProblemKinds.ReaderStuck, Assert.Single(open.Pending).Alert.Rule);
        var stranger = new Rights("dev", [], [new(AccessAreas.Queues, AccessLevels.Read, "print")]);
        Assert.True(Read(Everything, stranger) is { Count: 0, Pending: [] });

        fault.To = Round.Now;
        await Round.RunAsync(2);
        Assert.True(Read(Everything) is { Count: 1, Items: [{ IsUndetected: true }] });
        await Round.RunAsync(8);
        Assert.Equal(0, Read(Everything).Count);
    }

    [Fact]
    public async Task NoticesAndProblemsBeyondTheLimit_DoNotCount_AndANewFaultComesFirst()
    {
        await PutRuleAsync(ProblemKinds.DeadLetters, """{"severity":"info"}""");
        Begin(ProblemKinds.DeadLetters, "mail");
        for (var queue = 0; queue < 23; queue++)
        {
            Begin(ProblemKinds.JobsFailed, $"cache/bull:{queue}");
        }

        await Round.RunAsync(40);
        Assert.True(Read(Everything) is { Count: 20, Notices.Count: 1, Unalerted: [{ Group.Count: 3 }] });
        Assert.True(Read(new(null, "bus")) is { Count: 0, Notices: [], Unalerted: [] });

        await PutRuleAsync(ProblemKinds.QueueUnattended, """{"forMs":0}""");
        Begin(ProblemKinds.QueueUnattended, "print");
        await Round.RunAsync(3);
        Assert.Equal("print", Read(Everything).Items[0].Alerts[0].Problem.Subject);
    }

    [Fact]
    public async Task Acknowledgement_CoversALaterAlert_InTheListAndAtThePager()
    {
        await PutRuleAsync(ProblemKinds.QueueUnattended, """{"forMs":0}""");
        Begin(ProblemKinds.DeadLetters, "mail");
        await Round.RunAsync(10);
        await AcknowledgeAsync();

        Begin(ProblemKinds.QueueUnattended, "mail");
        await Round.RunAsync(15);

        Assert.True(Read(Everything) is { Items: [{ Alerts.Count: 2, Incident.AcknowledgedBy: "ann" }] });
        Assert.Contains(Round.Paged, each => each.Action == "acknowledge");
    }

    [Fact]
    public async Task FullRedis_EndsWithWhatWasObserved()
    {
        await PutRuleAsync(ProblemKinds.SystemDegraded, """{"forMs":0}""");
        var fault = Begin(ProblemKinds.SystemDegraded, "store/writes");
        fault.Cause = SystemCauses.OutOfMemory;
        await Round.RunAsync(5);

        fault.To = Round.Now;
        await Round.RunAsync(10);

        Assert.Equal("store accepted writes again.", Round.Incidents[0].Alerts[0].Ending?.Message);
    }

    [Fact]
    public async Task Transitions_NameTheirChannel_ButEvictNoMessageToPeople()
    {
        Begin(ProblemKinds.DeadLetters, "mail");
        await Round.RunAsync(10);

        for (var second = 0; second < 2 * Incident.MaxDeliveries; second++)
        {
            var state = second % 2 == 0 ? AlertStates.Firing : AlertStates.Resolved;
            var delivery = new IncidentDelivery(Round.Now.AddSeconds(second), "hook", state, "warning", null);
            Round.Store.NoteTransition(Round.Incidents[0].Incident.Id, delivery);
        }

        Assert.Equal(["chat", "hook", "pager"], Read(Everything).Items[0].SentTo!);
    }

    private static IEnumerable<string> Described(IEnumerable<IncidentView> incidents) =>
        incidents.Select(each => $"{each.Id} {each.Start:O} {each.FiringCount} {each.Group.Message}").Order();

    private async Task CompareAsync(string? region, string? view)
    {
        var context = new DefaultHttpContext { RequestServices = Round.Cluster.Service<IServiceProvider>() };
        context.Request.QueryString = new(Client.QuorateClient.WithQuery(
            "", ("state", IncidentStates.Open), ("region", region), ("view", view)));
        var expected = (await Create<IncidentList>().ReadAsync(new PageQuery(100, null, IsPart: false), context)).Items;

        // That route never omits a critical incident, and has no filter for systems.
        var filter = new OverviewFilter(region, null, ViewParameter.Of(context));
        var open = Read(filter);
        Assert.Equal(Described(expected), Described(open.Items.Concat(open.Outside).Select(row => row.Incident)));
        Assert.Equal(expected.Count - open.Outside.Count, open.Count);
        foreach (var system in StagedFaults.Systems.Append(SystemView.Own))
        {
            var ofSystem = open.Items.Where(row => row.Alerts[0].Problem.Target.System == system);
            var listed = Read(filter with { System = system }).Items;
            Assert.Equal(ofSystem.Select(row => row.Incident.Id), listed.Select(row => row.Incident.Id));
        }
    }

    private OpenIncidentsView Read(OverviewFilter filter, Rights? rights = null) =>
        Create<OpenIncidentReader>(Round.Service<IReadOnlyList<MonitoredRegion>>(), Round.Service<TimeProvider>())
            .Read(rights ?? Rights.All, filter, []);

    private T Create<T>(params object[] others) => ActivatorUtilities.CreateInstance<T>(
        Round.Cluster.Service<IServiceProvider>(), [Round.Store, Round.Service<IncidentViews>(), .. others]);
}
