using Quorate.Simulation.Cli;
using Quorate.Simulation.Running;

namespace Quorate.Simulation.Tests.Running;

public class SeedTests
{
    private const int Seeds = 150;
    private const int FirstSeeds = 40;

    [Fact]
    [Trait("Category", "Slow")]
    public void Run_FirstSeeds_NoneFails() => AssertNoneFails(FirstSeeds, from: 1);

    [Fact]
    [Trait("Category", "Extended")]
    public void Run_ManySeeds_NoneFails() => AssertNoneFails(Seeds - FirstSeeds, from: FirstSeeds + 1);

    [Fact]
    public void Run_SameSeedTwice_GoesTheSameWay()
    {
        var (first, second) = (new StringWriter(), new StringWriter());

        var hash = Simulation.Running.Simulation.Run(7, traceLines: first).TraceHash;

        Assert.Equal(hash, Simulation.Running.Simulation.Run(7, traceLines: second).TraceHash);
        Assert.Equal(first.ToString(), second.ToString());
        Assert.NotEqual(hash, Simulation.Running.Simulation.Run(8).TraceHash);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Run_TraceIsRead_GoesTheSameWayAsUnread() =>
        Assert.Equal(Simulation.Running.Simulation.Run(9).TraceHash, Simulation.Running.Simulation.Run(9, traceLines: TextWriter.Null).TraceHash);

    /// <summary>
    /// Disks are lost, then a healthy member is to leave: without it the others could never decide anything again. In the last a member that was to become
    /// a learner loses its disk.
    /// </summary>
    [Theory]
    [InlineData(2941)]
    [InlineData(3980)]
    [InlineData(4567)]
    [InlineData(3492)]
    [InlineData(5209)]
    public void Run_MemberLeavesWhileDisksAreLost_GoesOn(long seed) => Assert.Null(Simulation.Running.Simulation.Run(seed).Failure);

    /// <summary>A message is delivered while its enqueue has no answer yet, and then the run ends.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public void Run_EndsWithAnEnqueueUnderWay_ItsMessageIsKnown() => Assert.Null(Simulation.Running.Simulation.Run(4478).Failure);

    /// <summary>Snapshots follow each other faster than one is sent to a member with a new disk.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public void Run_SnapshotsInQuickSuccession_NewDiskCatchesUp() => Assert.Null(Simulation.Running.Simulation.Run(6238).Failure);

    /// <summary>Many repeated votes on one proposal receive no answer.</summary>
    [Theory]
    [InlineData(1207)]
    [InlineData(9727)]
    public void Run_ManyUnansweredVotes_IsCheckedWithinTheBudget(long seed) => Assert.Null(Simulation.Running.Simulation.Run(seed).Failure);

    /// <summary>A client asks for a lock with a time to live beyond all times.</summary>
    [Fact]
    public void Run_ImmenseTimeToLive_DoesNotEndAtOnce() => Assert.Null(Simulation.Running.Simulation.Run(1197).Failure);

    private static void AssertNoneFails(int seeds, int from)
    {
        var output = new StringWriter();

        var code = SeedsCommand.Run(seeds, from, parallel: Environment.ProcessorCount, Mutation.None, output);

        Assert.True(code == ExitCodes.Success, output.ToString());
    }
}
