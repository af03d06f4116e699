using Quorate.Node.Commands;

namespace Quorate.Node.Tests.Processes;

/// <summary>Each digit is the ordinal of a pod.</summary>
public sealed class RolloutCheckTests
{
    [Theory]
    [InlineData(3, "012", "012", "", null)]
    [InlineData(1, "0", "0", "", null)]
    [InlineData(3, "0", "0", "012", null)]
    [InlineData(3, "012", "01", "", null)]
    [InlineData(5, "01234", "0134", "", null)]
    [InlineData(5, "012", "12", "01234", null)]
    [InlineData(3, "012", "02", "", "restarting q-2 would lose the quorum, because these voters are behind, partitioned or down: q-1.")]
    [InlineData(3, "012", "12", "", "down: q-0.")]
    [InlineData(5, "01234", "034", "", "down: q-1, q-2.")]
    [InlineData(1, "012", "012", "", "the voters q-1, q-2.")]
    [InlineData(3, "01234", "0123", "", "the voters q-3, q-4.")]
    public void Rollout_is_refused_only_if_it_drops_a_voter_or_loses_the_quorum(
        int replicas, string voters, string healthy, string joining, string? expected)
    {
        var check = new RolloutCheck([.. Pods("0123456"[..replicas]).Order()], Pods(voters), Pods(healthy)) { Joining = Pods(joining) };

        var objection = check.Objection(restartsNodes: true);

        Assert.Equal(expected is null, objection is null);
        Assert.Contains(expected ?? "", objection ?? "");
    }

    [Fact]
    public void Change_without_a_restart_tolerates_a_node_that_is_down_and_a_voter_outside_of_the_pods()
    {
        HashSet<string> voters = [.. Pods("012"), "q-far", "n4"];

        Assert.Null(new RolloutCheck(["q-0", "q-1", "q-2"], voters, Pods("02")).Objection(restartsNodes: false));
        Assert.NotNull(new RolloutCheck(["q-0"], voters, Pods("02")).Objection(restartsNodes: false));
    }

    private static HashSet<string> Pods(string ordinals) => [.. ordinals.Select(ordinal => $"q-{ordinal}")];
}
