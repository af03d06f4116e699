using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

internal static class ClusterCommands
{
    public static Command Status() => new Command("status", "Shows the nodes. Exits with 69 without a quorum.").Runs(async call =>
    {
        var cluster = await call.Client.GetClusterAsync(call.Stop);
        call.PrintTable(
            cluster, ["NODE", "ADDRESS", "ROLE", "HEALTH", "APPLIED", "BEHIND"],
            cluster.Nodes.Select(node => new object?[] { node.Id, node.Address, node.Role, node.Health, node.AppliedIndex, node.LagEntries }), Summary(cluster));
        call.Exit = cluster.HasQuorum ? Exit.Done : Exit.Unavailable;
    });

    public static Command Members()
    {
        var (id, address) = (Word("id", "Of the node."), Word("address", "host:port. Default: a node inside the gateway.", isOptional: true));
        var dryRun = Flag<bool>("--dry-run", "Only say what it does to the quorum.");
        return new Command("members", "Lists the members, or changes them.")
        {
            new Command("add", "Adds a node. It votes once it has caught up.") { id, address, dryRun }
                .Runs(async call => Print(call, await call.Client.AddMemberAsync(new(call.Get(id), call.Get(address)), call.Get(dryRun), call.Reason, call.Stop))),
            new Command("remove", "Removes a node, unless that loses the quorum.") { id, dryRun }
                .Runs(async call => Print(call, await call.Client.RemoveMemberAsync(call.Get(id), call.Get(dryRun), call.Reason, call.Stop))),
        }.Runs(async call =>
        {
            var members = (await call.Client.ListMembersAsync(call.Stop)).Items;
            call.PrintTable(members, ["NODE", "ADDRESS", "REGION", "STATE"], members.Select(member => new object?[] { member.Id, member.Address, member.Region, member.State }));
        });

        static void Print(Call call, MemberChange change) =>
            call.Print(change, string.Join('\n', [$"Failures that the cluster survives: {change.Before.FaultTolerance} before, {change.After.FaultTolerance} after.", .. change.Warnings]));
    }

    public static string Summary(Topology cluster) =>
        $"{cluster.HealthyVoters} of {cluster.Voters} voters are healthy; " + (cluster.HasQuorum ? $"{cluster.Leader} leads, and {cluster.FaultTolerance} more may fail." : "there is no quorum.");
}
