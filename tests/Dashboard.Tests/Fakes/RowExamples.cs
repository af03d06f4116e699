namespace Quorate.Dashboard.Tests.Fakes;

/// <summary>Rows as the gateway evaluates them.</summary>
internal static class RowExamples
{
    public static SystemLock Of(LockView view) =>
        SystemLock.Of(view.Name, "lock", [.. view.Holders.Select(holder => holder.Owner)], view.Waiters.Count, view.Holders.Min(holder => holder.ExpiresAt))
            with { System = SystemView.Own, Region = view.Region, Lock = view };

    public static SystemQueue Of(QueueView view) =>
        new(view.Name, "queue", SystemStates.Ok, view.Ready, view.OldestEnqueuedAt) { System = SystemView.Own, Region = view.Region, Queue = view };

    public static SystemMember Of(NodeView node) =>
        new(node.Id, node.Role, SystemStates.Ok, node.Address) { System = SystemView.Own, Region = node.Region, Node = node };

    public static SystemLag Of(FollowerView view) =>
        new(view.Id, "follower", SystemStates.Ok, "documents", "records", 1, [new(0, view.Sequence, view.Sequence + view.LagOperations)])
        {
            System = SystemView.Own,
            State = view.State == FollowerStates.CatchingUp ? SystemStates.CatchingUp : SystemStates.Ok,
            Follower = view,
        };

    public static void Rows<TRow>(this FakeGateway gateway, Func<IEnumerable<TRow>> rows)
        where TRow : SystemRow => gateway.List(Routes.SystemRows(SystemFacets.Of(typeof(TRow))), rows);
}
