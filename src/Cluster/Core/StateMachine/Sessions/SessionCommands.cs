namespace Quorate.Core.StateMachine.Sessions;

/// <param name="TtlMs">Without a keepalive for this long the session expires.</param>
public sealed record SessionOpen(long TtlMs, string? Name) : Command
{
    internal override bool IsLease => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Sessions.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => StateSize.Item;

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => answer is CommandResult.SessionOpened { Session.Id: var id }
        ? state.Sessions.Get(id) is { } session ? new CommandResult.SessionOpened(session) : new CommandResult.SessionUnknown(id)
        : answer;

    internal override void Declare(Footprint footprint) => footprint.Alone().Lease(TtlMs, session: null).Text(Name, Footprint.MaxLabelLength, "name");

    internal override IEnumerable<StateItem> Created(CommandResult result) =>
        result is CommandResult.SessionOpened opened ? [SessionTable.ItemOf(opened.Session.Id)] : [];
}

public sealed record SessionKeepAlive(long Session) : Command
{
    public override bool IsRenewal => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Sessions.Apply(this, context);

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => answer is CommandResult.SessionRenewed
        ? state.Sessions.Get(Session) is { } session ? new CommandResult.SessionRenewed(session.ExpiresAt) : new CommandResult.SessionUnknown(Session)
        : answer;

    internal override void Declare(Footprint footprint) => footprint.UsesSession(Session);
}

public sealed record SessionClose(long Session) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        if (state.Sessions.Close(Session) is not { } ended)
        {
            return new CommandResult.SessionUnknown(Session);
        }

        context.Events.Add(ended);
        state.EndSession(Session, context);
        return new CommandResult.SessionClosed();
    }

    internal override void Declare(Footprint footprint) => footprint.Items.Add((SessionTable.ItemOf(Session), ItemUse.Owns));
}
