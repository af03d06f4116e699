using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The rules that give a cold gateway more time. <see cref="SlowAttachTests"/> has the real servers.</summary>
public sealed class ColdStartTests
{
    [Fact]
    public async Task Request_HasTheAllowance_OnlyIfItIsTheFirstOfItsKind()
    {
        var budget = new Budget(GatewayTime.WithoutBudgetWaits(), default);

        Assert.Equal(ColdStartAllowance.Total, await ExtensionAsync("INFO at a:1"));
        Assert.Equal(TimeSpan.Zero, await ExtensionAsync("INFO at b:1"));
        Assert.Equal(ColdStartAllowance.Total, await ExtensionAsync("EVAL at a:1"));
        budget.RenewAllowance();
        Assert.Equal(ColdStartAllowance.Total, await ExtensionAsync("INFO at a:1"));

        Task<TimeSpan> ExtensionAsync(string what) =>
            budget.AskAsync(what, _ => Task.FromResult(DeadlineExtension.Current), timeout: Eventually.Deadline);
    }

    [Fact]
    public void Allowance_IsSharedByAllKinds_AndEndsAtZero()
    {
        var allowance = new ColdStartAllowance();

        allowance.Charge("Metadata", TimeSpan.FromSeconds(-2));
        allowance.Charge("ListGroups", TimeSpan.FromSeconds(4));
        Assert.Equal(ColdStartAllowance.Total - TimeSpan.FromSeconds(4), allowance.For("ListOffsets"));

        allowance.Charge("ListOffsets", TimeSpan.FromMinutes(1));
        Assert.Equal(TimeSpan.Zero, allowance.For("DescribeConfigs"));
    }

    [Theory]
    [InlineData(4, false, 2, SystemFreshness.Live, 3)]
    [InlineData(4, false, 9, SystemFreshness.Down, 3)]
    [InlineData(4, true, 1, SystemFreshness.Denied, 1)]
    [InlineData(1, false, 1, SystemFreshness.Down, 1)]
    public async Task FirstPoll_ThatFails_IsRepeatedOnlyWhileTheGatewayCompiles(
        int compileSeconds, bool isDenied, int failures, string freshness, int polls)
    {
        var monitor = new FakeMonitor(failures, isDenied);
        await using var watch = new SystemWatch("s", "redis", "", [], false, _ => new(monitor), TimeProvider.System)
        {
            CompilationTime = () => TimeSpan.FromSeconds(compileSeconds * monitor.Polls),
        };

        await watch.ReadAsync();

        Assert.Equal((freshness, polls), (watch.View.Freshness, monitor.Polls));
    }

    private sealed class FakeMonitor(int failures, bool isDenied) : ISystemMonitor
    {
        public int Polls { get; private set; }

        public Task ReadAsync(Reading reading)
        {
            Polls++;
            if (Polls <= failures)
            {
                throw new SystemFailure(new("INFO", Budget.TimedOut, isDenied));
            }

            return Task.CompletedTask;
        }
    }
}
