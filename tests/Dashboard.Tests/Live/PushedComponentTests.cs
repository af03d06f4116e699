using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Tests.Fakes;
using Quorate.Dashboard.Tests.Hosting;

namespace Quorate.Dashboard.Tests.Live;

public class PushedComponentTests : ConsoleContext
{
    private static readonly SystemView Events = KafkaExamples.Kafka();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task FollowedSystem_IsReadAfterItsOwnPoll_AndNeitherAfterAnotherPollNorEverySecond()
    {
        Live.Start();
        Feed.Snapshot(Topics.Systems, new Page<SystemView>([Events], null));

        // The store has the snapshot before its listeners are notified. That notification must not reach the probe.
        Assert.True(SpinWait.SpinUntil(() => Live.Store.Systems.Count == 1 && Feed.IsDrained && Live.IsIdle, Patience));
        var probe = Open<Probe>("/");
        Eventually(probe, () => Assert.Equal(1, probe.Instance.Reads));

        Feed.Delta(Topics.Systems, new Page<SystemView>([Events, Events with { Name = "other" }], null));
        await TicksAsync(2);
        Eventually(probe, () => Assert.Equal(1, probe.Instance.Reads));

        Feed.Delta(Topics.Systems, new Page<SystemView>([Events with { ReadAt = Time.Now.AddSeconds(5) }], null));
        Eventually(probe, () => Assert.Equal(2, probe.Instance.Reads));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void FollowedSystem_ThatNoRegionReports_IsPolled()
    {
        var probe = Open<Probe>("/");

        Eventually(probe, () => Assert.True(probe.Instance.Reads > 1));
    }

    /// <summary>Such a component would read only every 15 seconds.</summary>
    [Fact]
    public void NoComponent_FollowsNothing() => Assert.Empty(
        from path in Directory.EnumerateFiles(Path.Combine(TextTests.Source, "Components"), "*.razor", SearchOption.AllDirectories)
        let source = File.ReadAllText(path) + (File.Exists($"{path}.cs") ? File.ReadAllText($"{path}.cs") : "")
        where Regex.IsMatch(source, "@inherits (Pushed|Named)Component")
            && !Regex.IsMatch(source, @"override .* (Polls|FollowedSystem|Follows.*Topics\.)")
        select Path.GetFileName(path));

    private Task TicksAsync(int count)
    {
        var ticked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Services.GetRequiredService<Ticker>().Ticked += () =>
        {
            if (Interlocked.Decrement(ref count) == 0)
            {
                ticked.SetResult();
            }
        };
        return ticked.Task.WaitAsync(Patience);
    }

    private sealed class Probe : PushedComponent
    {
        public int Reads { get; private set; }

        protected override string FollowedSystem => Events.Name;

        protected override Task ReadAsync()
        {
            Reads++;
            return Task.CompletedTask;
        }
    }
}
