using Quorate.Core.Raft;

namespace Quorate.Core.Tests.Raft;

/// <summary>How nodes with empty directories find out whether they are a new cluster or have lost their disks.</summary>
public sealed class ArrivalTests
{
    private static readonly string[] Names = ["n1", "n2", "n3"];

    [Fact]
    public void Next_AllEmptyAndAgreed_Founds()
    {
        var nodes = Names.Select(name => new Arrival(name, $"{name}-a", Names, null)).ToList();

        nodes.ForEach(node => Assert.IsType<ArrivalStep.Wait>(node.Next()));
        Meet(nodes);
        var agreed = nodes.Select(node => Assert.IsType<ArrivalStep.Agree>(node.Next()).Founding).Distinct().ToList();
        Assert.Single(agreed);
        nodes[0].Stored(agreed[0]);
        nodes[1].Stored(agreed[0]);
        Meet(nodes);

        Assert.IsType<ArrivalStep.Wait>(nodes[0].Next());
        nodes[2].Stored(agreed[0]);
        Meet(nodes);
        Assert.All(nodes, node => Assert.Equal(agreed[0], Assert.IsType<ArrivalStep.Found>(node.Next()).Founding));
    }

    [Fact]
    public void Next_OneDoesNotAnswer_WaitsAndSaysForWhom()
    {
        var node = new Arrival("n1", "a", Names, null);
        node.Hear(new Arrival("n3", "c", Names, null).Introduction);

        Assert.StartsWith("n2 ", Assert.IsType<ArrivalStep.Wait>(node.Next()).Reason);
    }

    [Fact]
    public void Next_OtherPeersElsewhere_WaitsAndSaysWhere()
    {
        var node = new Arrival("n1", "a", ["n1", "n2"], null);
        node.Hear(new Arrival("n2", "b", Names, null).Introduction);

        Assert.Contains("n2 has n1, n2, n3", Assert.IsType<ArrivalStep.Wait>(node.Next()).Reason);
    }

    [Fact]
    public void Next_ClusterExists_JoinsItOnceItHasALeader()
    {
        var node = new Arrival("n1", "new", Names, null);
        node.Hear(Member("n2", ["n1", "n2", "n3"]));
        Assert.Contains("n2 to elect a leader", Assert.IsType<ArrivalStep.Wait>(node.Next()).Reason);

        node.Hear(Member("n2", ["n1", "n2", "n3"]) with { HasLeader = true });

        Assert.Equal(new ClusterId("c"), Assert.IsType<ArrivalStep.Join>(node.Next()).Cluster);
    }

    [Fact]
    public void Next_MajorityOfTheVotersIsEmpty_WaitsForAnOperator()
    {
        var node = new Arrival("n1", "new", Names, null);
        node.Hear(Member("n2", ["n1", "n2", "n3"]));
        node.Hear(new Arrival("n3", "new", Names, null).Introduction);

        Assert.Contains("n1, n3 lost their data", Assert.IsType<ArrivalStep.Wait>(node.Next()).Reason);
    }

    /// <summary>Directories are lost, and words arrive in any order and late, while three nodes found a cluster: only one ever begins.</summary>
    [Fact]
    public void Next_DisksLostMeanwhile_NeverFoundsTwo()
    {
        for (var seed = 0; seed < 3000; seed++)
        {
            var random = new Random(seed);
            var nodes = Names.Select(name => new Arrival(name, "0", Names, null)).ToArray();
            var incarnations = new int[3];
            var begun = new Founding?[3];
            var everBegun = new List<Founding>();
            var losses = 2;
            for (var step = 0; step < 200 && begun.Any(founding => founding is null); step++)
            {
                var (from, to) = (random.Next(3), random.Next(3));
                if (losses > 0 && random.Next(20) == 0)
                {
                    losses--;
                    begun[to] = null;
                    nodes[to] = new Arrival(Names[to], $"{++incarnations[to]}", Names, null);
                }
                else if (from != to && begun[to] is null)
                {
                    nodes[to].Hear(begun[from] is { } cluster
                        ? nodes[from].Introduction with { Stage = ArrivalStage.Member, Founding = cluster, Cluster = cluster.Cluster }
                        : nodes[from].Introduction);
                    switch (nodes[to].Next())
                    {
                        case ArrivalStep.Agree agree:
                            nodes[to].Stored(agree.Founding);
                            break;
                        case ArrivalStep.Found found:
                            begun[to] = found.Founding;
                            everBegun.Add(found.Founding);
                            break;
                        case ArrivalStep.Join:
                            begun[to] = begun[from] ?? everBegun[0];
                            break;
                    }
                }
            }

            // Two foundings can begin only when the first had no majority left that knew of it.
            var clusters = begun.OfType<Founding>().Select(founding => founding.Cluster).Distinct().Count();
            Assert.True(clusters <= 1, $"seed {seed}: {clusters} clusters");
        }
    }

    private static Introduction Member(string name, string[] voters) => new(name, "x", ArrivalStage.Member, Names, null, new ClusterId("c"), voters);

    private static void Meet(List<Arrival> nodes)
    {
        foreach (var node in nodes)
        {
            nodes.ForEach(other => node.Hear(other.Introduction));
        }
    }
}
