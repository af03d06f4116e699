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
        var hadChanges = state.Formats.Version >= FormatTable.KeepsUnseenWrites;
        var keptStaleAccess = state.Formats.Version < FormatTable.EndsStaleAccess;
        var result = state.Formats.Apply(this);
        if (keptStaleAccess && state.Formats.Version >= FormatTable.EndsStaleAccess)
        {
            foreach (var table in state.Consortium.Members.Select(member => member.Access).Append(state.Access))
            {
                table.RemoveLeftovers(context);
            }
        }

        if (!hadChanges && state.Formats.Version >= FormatTable.KeepsUnseenWrites)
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

    /// <summary>From this version on the note about a request is forgotten when its lock is released. All members must do so from the same entry on, or they hold different states.</summary>
    internal const int ForgetsReleased = 2;

    /// <summary>
    /// From this version on sessions keep, beside an answer, what was asked: a number that is used again for another write is refused, and whoever asks for an outcome learns whether what
    /// was got has ended.
    /// </summary>
    internal const int KeepsWrites = 2;

    /// <summary>From this version on a lock that its owner takes again is bound to the session that the owner named last, and a candidate's new value counts as growth.</summary>
    internal const int BindsToNewestSession = 3;

    /// <summary>From this version on sessions forget answers when the quota asks for room.</summary>
    internal const int ForgetsAnswers = 3;

    /// <summary>From this version on commands say who asked for them.</summary>
    public const int SaysWhoActs = 4;

    /// <summary>From this version on, conditions and retries compare JSON by value.</summary>
    internal const int ComparesJsonByValue = 7;

    /// <summary>From this version on, a conflict strategy that arrives with a drop applies to the conflicts that survive the drop.</summary>
    internal const int RestylesAfterDrop = 7;

    /// <summary>From this version on, a lock, an election or a barrier admits 10,000 or more waiters.</summary>
    internal const int AdmitsManyWaiters = 7;

    /// <summary>From this version on, a cluster can have members that do not trust each other.</summary>
    internal const int HasMembers = 7;

    /// <summary>From this version on, a motion lapses when its target changes, and a member's write cannot use up another member's resources.</summary>
    internal const int IsolatesMembers = 8;

    /// <summary>From this version on, a put can carry an absolute expiry, and a key's history records which revisions were permanent.</summary>
    public const int KeepsExpiry = 8;

    /// <summary>
    /// From this version on, an operation on documents removes only the writes that it has seen, a collection lists its changes, and
    /// an upload keeps its checksums and conditions.
    /// </summary>
    public const int KeepsUnseenWrites = 9;

    /// <summary>
    /// From this version on, a fence may name an election. A lock and an election of one name never issue the same token.
    /// </summary>
    internal const int FencesTerms = 9;

    /// <summary>
    /// From this version on, a queue rejects a message that exceeds its byte limit, and drops ready and delayed
    /// messages in one order.
    /// </summary>
    internal const int DropsInOrder = 10;

    /// <summary>
    /// From this version on, an upload keeps the fences of its parts, a replaced upload keeps its owner, and an idle
    /// upload yields its place.
    /// </summary>
    public const int FencesUploads = 10;

    /// <summary>
    /// From this version on, the time of entries goes back when the clocks are corrected, and tombstones expire by a
    /// <see cref="RetentionClock"/>.
    /// </summary>
    public const int SurvivesWrongClocks = 11;

    /// <summary>
    /// From this version on, every destructive command takes a condition, and a condition can cover an object's
    /// contents.
    /// </summary>
    public const int BindsConfirmations = 12;

    /// <summary>
    /// From this version on, accounts lose a deleted role, an invitation or a credential ends earlier invitations, and
    /// break-glass access ends with its account.
    /// </summary>
    public const int EndsStaleAccess = 12;

    /// <summary>
    /// From this version on, an operation of a transaction can have a condition, and a definition can be merged with
    /// its stored settings.
    /// </summary>
    public const int KeepsConcurrentEdits = 12;

    /// <summary>
    /// From this version on, idempotency keys, transfer ids and deduplication ids are never forgotten before their time.
    /// A full table refuses new ones instead.
    /// </summary>
    internal const int KeepsUsedIds = 12;

    /// <summary>
    /// From this version on, a conflict stays open until it is resolved, unless its collection has chosen to discard
    /// losing versions.
    /// </summary>
    public const int KeepsLosers = 12;

    /// <summary>From this version on, a region that is restored writes under a new identity.</summary>
    public const int RenamesRestoredWriters = 12;

    /// <summary>From this version on, replaced uploads are not remembered, because each part names its upload.</summary>
    internal const int NamesUploads = 12;

    /// <summary>The newest version that this program understands.</summary>
    public static int Newest => Math.Max(EndsStaleAccess, StateFormats.Commands.Newest);

    /// <summary>The version that the cluster writes.</summary>
    public int Version { get; private set; } = 1;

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
