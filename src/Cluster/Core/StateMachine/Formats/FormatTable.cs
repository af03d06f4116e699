namespace Quorate.Core.StateMachine.Formats;

/// <summary>
/// Allows commands that came with a version of the log's format. The leader proposes it once every member says that it understands them: a node that does not would pass them over,
/// and hold another state from then on.
/// </summary>
/// <param name="Version">From 2; what is allowed stays allowed.</param>
public sealed record FormatRaise(int Version) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        var wasIsolating = state.Consortium.IsolatesMembers;
        var before = state.Formats.Rules;
        var result = state.Formats.Apply(this);
        var after = state.Formats.Rules;
        if (after.EndsStaleAccess && !before.EndsStaleAccess)
        {
            foreach (var table in state.Consortium.Members.Select(member => member.Access).Append(state.Access))
            {
                table.RemoveLeftovers(context);
            }
        }

        if (after.KeepsUnseenWrites && !before.KeepsUnseenWrites)
        {
            state.Documents.BeginChanges(context with { Format = state.Formats.Version });
        }

        state.Documents.BeginKeepingLosers(context with { Format = state.Formats.Version });
        if (state.Consortium.IsolatesMembers && !wasIsolating)
        {
            state.Consortium.BeginIsolation(context);
        }

        return result;
    }

    internal override void Declare(Footprint footprint) =>
        footprint.Governs("format").Range(Version, footprint.State.Formats.Version, byte.MaxValue, "version");
}

/// <summary>Which commands may stand in the log: those that every member understands.</summary>
public sealed class FormatTable : StateTable
{
    private const byte FormatTag = 94;

    /// <summary>The oldest format that takes new writes. Older formats are only replayed.</summary>
    public const int Floor = 11;

    /// <summary>The newest version that this program understands.</summary>
    public static int Newest => Math.Max(LogRules.Newest, StateFormats.Commands.Newest);

    /// <summary>The version that the cluster writes.</summary>
    public int Version { get; private set; } = 1;

    public LogRules Rules => LogRules.Of(Version);

    /// <summary>What a command is answered that came with a later version; null: it is carried out. An older node does nothing with it either.</summary>
    public CommandResult.FormatTooNew? Refuse(Command command) =>
        Version < Newest && command.Since is var since && since > Version ? new CommandResult.FormatTooNew(since, Version) : null;

    internal CommandResult Apply(FormatRaise raise)
    {
        Version = Math.Max(Version, raise.Version);
        return new CommandResult.Done();
    }

    internal override IEnumerable<SnapshotRecord> Freeze()
    {
        var version = Version;
        return version == 1 ? [] : [new SnapshotRecord(FormatTag, writer => writer.VarInt(version))];
    }

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag != FormatTag)
        {
            return false;
        }

        Version = (int)reader.VarInt();
        return true;
    }
}
