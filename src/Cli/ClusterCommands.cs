using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

internal static class ClusterCommands
{
    public static Command Status() => new Command("status", "Shows the status of the nodes. Exits with 69 if there is no quorum.").Runs(async call =>
    {
        var cluster = await call.Client.GetClusterAsync(call.Stop);
        if (cluster.Consortium is { } consortium)
        {
            ConsortiumCommands.PrintStatus(call, consortium with { HasQuorum = cluster.HasQuorum }, cluster);
            return;
        }

        call.PrintTable(
            cluster, ["NODE", "ADDRESS", "ROLE", "CONDITION", "APPLIED", "BEHIND", "IF_STOPPED"],
            cluster.Nodes.Select(RowOf), Summary(cluster));
        call.Exit = cluster.HasQuorum ? Exit.Done : Exit.Unavailable;
    });

    public static Command Members()
    {
        var id = Word("id", "The node id.");
        var address = Word("address", "The node's address as host:port. Default: start an embedded node in the gateway.", isOptional: true);
        var dryRun = Flag<bool>("--dry-run", "Show the effect on the quorum without changing anything.");
        return new Command("members", "Lists, adds or removes cluster members. For Byzantine mode, see 'consortium'.")
        {
            new Command("add", "Adds a node as a learner. It becomes a voter when it has caught up.") { id, address, dryRun }
                .Runs(async call => Print(call, await call.Client.AddMemberAsync(new(call.Get(id), call.Get(address)), call.Get(dryRun), call.Reason, call.Stop))),
            new Command("remove", "Removes a node, unless the cluster would lose its quorum.") { id, dryRun }
                .Runs(async call => Print(call, await call.Client.RemoveMemberAsync(call.Get(id), call.Get(dryRun), call.Reason, call.Stop))),
        }.Runs(async call =>
        {
            var members = (await call.Client.ListMembersAsync(call.Stop)).Items;
            call.PrintTable(members, ["NODE", "ADDRESS", "REGION", "STATE"], members.Select(member => new object?[] { member.Id, member.Address, member.Region, member.State }));
        });

        static void Print(Call call, MemberChange change) =>
            call.Print(change, string.Join(
                '\n', [$"Tolerated node failures: {change.Before.FaultTolerance} before, {change.After.FaultTolerance} after.", .. change.Warnings]));
    }

    public static string Summary(Topology cluster) => cluster.Consortium is { } view ? ConsortiumCommands.Summary(view with { HasQuorum = cluster.HasQuorum }) :
        RaftSummary(cluster);

    private static string RaftSummary(Topology cluster)
    {
        if (cluster.IsStalled)
        {
            return "Committed entries are not applied, so writes time out.";
        }

        if (cluster.UnreachableLeader is { } leader)
        {
            return $"{leader} is the leader, but the gateway does not reach it, and so rejects writes.";
        }

        if (cluster.IsCutOff)
        {
            return "The gateway reaches no node, and so rejects writes. The state of the cluster is unknown.";
        }

        var voters = $"{cluster.HealthyVoters} of {cluster.Voters} voters are healthy; ";
        if (!cluster.HasQuorum)
        {
            return voters + "there is no quorum.";
        }

        var bound = cluster.IsToleranceAtMost ? " Some links are not measured, so it can be fewer." : "";
        var faults = cluster.BrokenLinks()
            .Select(link => $" The link from {link.From} to {link.To} is {(link.IsSlow ? "too slow for an election" : "down")}.");
        return $"{voters}{cluster.Leader} is the leader, and {cluster.FaultTolerance} more can fail.{bound}{string.Concat(faults)}";
    }

    private static object?[] RowOf(NodeView node) =>
    [
        node.Id, node.Address, node.Role, node.Condition, node.IsStatusUnknown ? null : node.AppliedIndex, node.LagEntries,
        node.IfStopped?.Effect,
    ];
}
