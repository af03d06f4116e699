namespace Quorate.Core.StateMachine.Formats;

/// <summary>
/// The rules of the state machine that differ between log formats. An entry is always applied under the rules of the
/// format that it was written in, because other rules would change results that were acknowledged.
/// </summary>
/// <remarks>Add a rule as one property, with the unreleased format. Never change the format of a released rule.</remarks>
public readonly record struct LogRules
{
    /// <summary>The highest format that a rule below names.</summary>
    internal const int Newest = 12;

    private readonly int _format;

    private LogRules(int format) => _format = format;

    /// <summary>Releasing a lock deletes the record of the request that acquired it.</summary>
    public bool ForgetsReleased => _format >= 2;

    /// <summary>
    /// A session stores each write beside its result. A sequence number that is reused for another write is rejected.
    /// </summary>
    public bool KeepsWrites => _format >= 2;

    /// <summary>
    /// A lock that its owner acquires again is bound to the newest session, and a candidate's new value counts as growth.
    /// </summary>
    public bool BindsToNewestSession => _format >= 3;

    /// <summary>Sessions drop stored results when the quota needs room.</summary>
    public bool ForgetsAnswers => _format >= 3;

    /// <summary>A command carries its audit context.</summary>
    public bool SaysWhoActs => _format >= 4;

    /// <summary>One entry can open several approvals, so an approval's id can differ from the log index.</summary>
    public bool NumbersApprovals => _format >= 6;

    /// <summary>Conditions and retries compare JSON by value.</summary>
    public bool ComparesJsonByValue => _format >= 7;

    /// <summary>A conflict strategy that arrives with a drop applies to the conflicts that survive the drop.</summary>
    public bool RestylesAfterDrop => _format >= 7;

    /// <summary>A lock, an election or a barrier admits 10,000 or more waiters.</summary>
    public bool AdmitsManyWaiters => _format >= 7;

    /// <summary>A cluster can have members that do not trust each other.</summary>
    public bool HasMembers => _format >= 7;

    /// <summary>
    /// A motion lapses when its target changes, and a member's write cannot use up another member's resources.
    /// </summary>
    public bool IsolatesMembers => _format >= 8;

    /// <summary>A key's history records which revisions were permanent.</summary>
    public bool KeepsExpiry => _format >= 8;

    /// <summary>
    /// An operation on documents removes only the writes that it has seen, a collection lists its changes, and an
    /// upload keeps its checksums and conditions.
    /// </summary>
    public bool KeepsUnseenWrites => _format >= 9;

    /// <summary>A fence may name an election. A lock and an election of one name never issue the same token.</summary>
    public bool FencesTerms => _format >= 9;

    /// <summary>
    /// A queue rejects a message that exceeds its byte limit, and drops ready and delayed messages in one order.
    /// </summary>
    public bool DropsInOrder => _format >= 10;

    /// <summary>
    /// An upload keeps the fences of its parts, a replaced upload keeps its owner, and an idle upload yields its place.
    /// </summary>
    public bool FencesUploads => _format >= 10;

    /// <summary>
    /// The time of entries goes back when the clocks are corrected, and tombstones expire by a
    /// <see cref="RetentionClock"/>.
    /// </summary>
    public bool SurvivesWrongClocks => _format >= 11;

    /// <summary>Every destructive command takes a condition, and a condition can cover an object's contents.</summary>
    public bool BindsConfirmations => _format >= 12;

    /// <summary>
    /// Accounts lose a deleted role, an invitation or a credential ends earlier invitations, and break-glass access
    /// ends with its account.
    /// </summary>
    public bool EndsStaleAccess => _format >= 12;

    /// <summary>
    /// An operation of a transaction can have a condition, and a definition can be merged with
    /// its stored settings.
    /// </summary>
    public bool KeepsConcurrentEdits => _format >= 12;

    /// <summary>
    /// Idempotency keys, transfer ids and deduplication ids are never forgotten before their time.
    /// A full table refuses new ones instead.
    /// </summary>
    public bool KeepsUsedIds => _format >= 12;

    /// <summary>
    /// A conflict stays open until it is resolved, unless its collection has chosen to discard
    /// losing versions.
    /// </summary>
    public bool KeepsLosers => _format >= 12;

    /// <summary>A member's write that arrives after its motion has passed opens no other motion.</summary>
    public bool RecognizesLateWrites => _format >= 12;

    /// <summary>A region that is restored writes under a new identity.</summary>
    public bool RenamesRestoredWriters => _format >= 12;

    /// <summary>Replaced uploads are not remembered, because each part names its upload.</summary>
    public bool NamesUploads => _format >= 12;

    /// <summary>A command can carry a digest of its request, which identifies a retry with another command.</summary>
    public bool RecognizesRequests => _format >= 12;

    /// <summary>A queue counts against the quota with the memory that it needs in a gateway.</summary>
    public bool CountsQueueUpkeep => _format >= 12;

    /// <summary>A lock is not granted while the election of its name has a leader, and vice versa.</summary>
    public bool HasOneLeaderPerName => _format >= 12;

    /// <summary>Replaced workflow definitions are retained, and writing one of them again does not restore it.</summary>
    public bool KeepsWorkflowVersions => _format >= 12;

    /// <summary>A message keeps the error of its last delivery, also if that has timed out.</summary>
    public bool StoresDeliveryErrors => _format >= 12;

    /// <summary>A run keeps the trace in which it was started.</summary>
    public bool StoresRunTraces => _format >= 12;

    /// <summary>A command is refused in every mode if its work exceeds the limit of <see cref="WorkMeter"/>.</summary>
    public bool BoundsWork => _format >= 12;

    public static LogRules Of(int format) => new(format);
}
