using System.Text;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.Tests.Regions;

/// <summary>A region comes back from an old copy of its cluster: what it has lost the others give back, and nobody passes over what it writes then.</summary>
public sealed class RestoredRegionTests
{
    [Theory]
    [InlineData("eu", 1)]
    [InlineData("eu", 30)]
    [InlineData("us", 1)]
    [InlineData("us", 30)]
    public void Region_RestoredFromAnOldCopy_GetsBackWhatItLost_AndIsHeard(string restored, int written)
    {
        var world = new RegionWorld(seed: 1);
        foreach (var region in RegionWorld.Names)
        {
            world.Put(region, $"before-{region}", "1");
        }

        world.Settle();
        var copy = world[restored].FromSnapshot();
        for (var i = 0; i < 10; i++)
        {
            foreach (var region in RegionWorld.Names)
            {
                world.Put(region, $"lost-{region}-{i}", "2");
            }
        }

        world.Put(restored, $"before-{restored}", "3");
        world.Settle();
        world.Restore(restored, copy);
        for (var i = 0; i < written; i++)
        {
            world.Put(restored, $"new-{i}", "4");
        }

        world.Settle();

        Assert.Equal(3 + 30 + written, world[restored].State.Documents.Documents);
        Assert.All(RegionWorld.Names, region => Assert.Equal(world.Contents("eu"), world.Contents(region)));
    }

    [Fact]
    public void Coordinator_RestoredAndOnlyItHadWritten_GetsItBackFromTheOthers()
    {
        var world = new RegionWorld(seed: 2);
        world.Put("eu", "before", "1");
        world.Settle();
        var copy = world["eu"].FromSnapshot();
        for (var i = 0; i < 10; i++)
        {
            world.Put("eu", $"lost-{i}", "2");
        }

        world.Settle();
        world.Restore("eu", copy);
        world.Put("eu", "new", "3");
        world.Settle();

        Assert.Equal(12, world["eu"].State.Documents.Documents);
        Assert.All(RegionWorld.Names, region => Assert.Equal(world.Contents("eu"), world.Contents(region)));
    }

    [Theory]
    [InlineData("eu", "backup", 1)]
    [InlineData("eu", "backup", 9)]
    [InlineData("us", "backup", 1)]
    [InlineData("us", "backup", 9)]
    [InlineData("eu", "log backend", 9)]
    [InlineData("us", "log backend", 1)]
    [InlineData("eu", "empty disks", 1)]
    [InlineData("us", "empty disks", 9)]
    public void Region_RestoredWritesTheSameDocumentAgain_BothWritesAreInAConflict(
        string restored, string from, int writes)
    {
        var world = new RegionWorld(seed: 3, format: FormatTable.Newest);
        var empty = world[restored].FromSnapshot();
        world.Put(restored, "k", "1");
        world.Settle();
        var copy = from == "empty disks" ? empty : world[restored].FromSnapshot();
        world.Put(restored, "k", "2");
        world.Put(restored, "k", "3");
        world.Put("ap", "other", "1");
        world.Settle();

        Restore(world, restored, copy, isAnnounced: from == "backup");
        for (var i = 0; i < writes; i++)
        {
            world.Put(restored, "k", "4");
        }

        world.Settle();

        Assert.All(RegionWorld.Names, region => Assert.Equal(world.Contents("eu"), world.Contents(region)));
        Assert.All(RegionWorld.Names, region => Assert.Equal(["3", "4"], ValuesInConflict(world, region)));
        var conflict = world["ap"].State.Regions.Conflicts.All().Single();
        Assert.Equal([restored, world[restored].FromSnapshot().State.Regions.Writer], conflict.Writers);
        world["ap"].Apply(new ConflictResolve(conflict.Id, ConflictChoice.Region, restored));
        world.Settle();
        Assert.Equal("3"u8, world[restored].State.Documents.Get(conflict.Collection)!.Get("k")!.Value.Span);
    }

    [Fact]
    public void Coordinator_RestoredWritesMoreThanOnlyItHadLost_NoRegionSkipsAChange()
    {
        var world = new RegionWorld(seed: 4, format: FormatTable.Newest);
        world.Put("eu", "before", "1");
        world.Settle();
        var copy = world["eu"].FromSnapshot();
        world.Put("eu", "lost", "2");
        world.Settle();

        Restore(world, "eu", copy, isAnnounced: true);
        world.Cut.UnionWith(["ap", "us"]);
        for (var i = 0; i < 5; i++)
        {
            world.Put("eu", $"new-{i}", "3");
        }

        world.Run(5000);
        world.Cut.Clear();
        world.Settle();

        Assert.All(RegionWorld.Names, region => Assert.Equal(7, world[region].State.Documents.Documents));
    }

    [Theory]
    [InlineData("log backend", 1000, 0)]
    [InlineData("empty disks", 1000, 0)]
    [InlineData("log backend", 3, 0)]
    [InlineData("log backend", 1000, 10)]
    [InlineData("empty disks", 3, 10)]
    public void Coordinator_WritesMoreThanItHasLostUnawares_EveryWriteSurvives(string from, int keepEvents, int lost)
    {
        for (var seed = 0; seed < 5; seed++)
        {
            var world = new RegionWorld(seed, keepEvents, FormatTable.Newest);
            var empty = world["eu"].FromSnapshot();
            world.Put("eu", "k", "1");
            world.Settle();
            var copy = from == "empty disks" ? empty : world["eu"].FromSnapshot();
            world.Put("eu", "k", "2");
            world.Put("eu", "lost", "2");
            world.Settle();

            world.Restore("eu", copy);
            world.Cut.UnionWith(["ap", "us"]);
            for (var i = 0; i < 8; i++)
            {
                world.Put("eu", "k", "3");
                world.Put("eu", $"new-{i}", "3");
            }

            world.Run(5000);
            world.Line = (lost, 0);
            world.Cut.Clear();
            world.Run(5000);
            world.Settle();

            Assert.All(RegionWorld.Names, region => Assert.Equal(10, world[region].State.Documents.Documents));
            Assert.All(RegionWorld.Names, region => Assert.Equal(["2", "3"], ValuesInConflict(world, region)));
            Assert.All(RegionWorld.Names, region => Assert.Equal(world.Contents("eu"), world.Contents(region)));
        }
    }

    [Fact]
    public void Coordinator_WithoutALoss_KeepsItsWriterId_ThroughSessionsAndCopies()
    {
        var world = new RegionWorld(seed: 6, keepEvents: 3, FormatTable.Newest) { Line = (10, 10) };
        for (var i = 0; i < 40; i++)
        {
            world.Cut.SymmetricExceptWith(i % 10 == 0 ? ["us"] : []);
            world.Put("eu", $"k{i}", "1");
            world.KillAgent("eu");
            world.Run(1500);
        }

        world.Settle();

        Assert.Contains(("us", Core.Regions.AgentPhase.Copying), world.Phases);
        Assert.Equal("eu", world["eu"].State.Regions.Writer);
    }

    [Fact]
    public void Coordinator_WritesAfterItsRecovery_NoChangeIsTakenForASkippedNumber()
    {
        var world = new RegionWorld(seed: 7, format: FormatTable.Newest);
        world.Put("eu", "before", "1");
        world.Settle();
        var copy = world["eu"].FromSnapshot();
        world.Put("us", "lost", "2");
        world.Settle();
        world.Restore("eu", copy);
        world.Cut.UnionWith(["ap", "us"]);
        world.Run(3000);
        world.Cut.Clear();
        world.Run(5000);
        world.Settle();

        for (var i = 0; i < 5; i++)
        {
            world.Put("eu", $"new-{i}", "3");
        }

        world.Settle();

        Assert.All(RegionWorld.Names, region => Assert.Equal(7, world[region].State.Documents.Documents));
    }

    [Fact]
    public void Region_RestoredUnderACoordinatorOfAnEarlierFormat_IsHeardOnceItHasCaughtUp()
    {
        var world = new RegionWorld(seed: 5, format: 11);
        world["us"].Apply(new FormatRaise(FormatTable.Newest));
        Restore(world, "us", world["us"].FromSnapshot(), isAnnounced: true);
        world.Run(5000);

        world.Put("us", "k", "1");
        world.Settle();

        Assert.Equal(1, world["ap"].State.Documents.Documents);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Coordinator_RestoredOverABadLine_AllAgree()
    {
        for (var seed = 10; seed < 40; seed++)
        {
            var world = new RegionWorld(seed) { Line = (10, 0) };
            for (var i = 0; i < 5; i++)
            {
                world.Put(RegionWorld.Names[i % 3], $"a{i}", $"{i}");
            }

            world.Settle();
            var copy = world["eu"].FromSnapshot();
            for (var i = 0; i < 12; i++)
            {
                world.Put(RegionWorld.Names[i % 3], $"b{i % 8}", $"{i}");
                world.Run(50);
            }

            world.Run(2000);
            world.Restore("eu", copy);
            for (var i = 0; i < 6; i++)
            {
                world.Put(RegionWorld.Names[i % 3], $"c{i}", $"{i}");
                world.Run(50);
            }

            world.Settle();
            Assert.Equal(world.Contents("eu"), world.Contents("us"));
            Assert.Equal(world.Contents("eu"), world.Contents("ap"));
        }
    }

    private static void Restore(RegionWorld world, string region, StateMachine.Replica copy, bool isAnnounced)
    {
        world.Restore(region, copy);
        if (isAnnounced)
        {
            copy.Apply(new ClusterRefound(new ClusterId("restored"), []));
        }
    }

    private static IEnumerable<string> ValuesInConflict(RegionWorld world, string region) =>
        world[region].State.Regions.Conflicts.All().Where(conflict => conflict.Status == ConflictStatus.Open)
            .SelectMany(conflict => conflict.Versions.Versions.Order(DocumentVersion.ByTime))
            .Select(version => Encoding.UTF8.GetString(version.Value!.Value.Span));
}
