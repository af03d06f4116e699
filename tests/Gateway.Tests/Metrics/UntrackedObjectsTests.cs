using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Metrics;

public sealed class UntrackedObjectsTests
{
    [Fact]
    public void ObjectsBeyondEachLimit_AreCounted_UnlessARuleNamesThem()
    {
        const string Ok = SystemStates.Ok;
        var jobs = new JobQueueView(JobLibraries.BullMq, "mail", 0, 0, 0, 0, IsPaused: false, Workers: 1);
        SystemRow[] rows =
        [
            .. Names(103).Select(name => new SystemQueue(name, jobs.Library, Ok, 0, null) { Jobs = jobs }),
            .. Names(2).Select(name => new SystemQueue($"list{name}", "list", Ok, 0, null)),
            .. Names(107).Select(name => new SystemLag(name, "group", Ok, "orders", "records", 1, [])),
            .. Names(66).Select(name => new SystemMember(name, "replica", Ok, name)),
        ];
        var none = new Dictionary<string, int>();
        var view = new SystemView("shop", "redis", "", SystemFreshness.Live, null, [], [], true, none, none, 0);
        var system = new SystemPicture(view, rows.ToLookup(row => SystemFacets.Of(row.GetType())));
        var pinned = new PinnedObjects();
        var meter = new SystemMeter(null!, pinned);

        Assert.Equal(["queues 5", "lag 7", "members 2", "jobs 3"], Counts());
        pinned.Set([new("any", [new("source", "103"), new("reader", "107"), new("server", "66")])]);
        Assert.Equal(["queues 4", "lag 6", "members 1", "jobs 2"], Counts());

        IEnumerable<string> Counts() =>
            meter.MeasureUntracked(system).Select(each => $"{each.Tags[1].Value} {each.Value}");
    }

    private static IEnumerable<string> Names(int count) => Enumerable.Range(1, count).Select(number => $"{number}");
}
