using System.Security.Cryptography;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.StateMachine.Procedures;

/// <summary>Stores a new version of a procedure, unless the current version has the same source and grants.</summary>
/// <param name="Grants">The permissions that calls run with, in the gateways' notation. Empty: the caller's.</param>
/// <param name="Expected">The version that must be current, as in <see cref="Kv.KvPut.Expected"/>.</param>
public sealed record ProcedureDefine(string Name, string Source, IReadOnlyList<string> Grants, string? Author, long? Expected) : Command
{
    private const int MaxGrants = 32;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Procedures.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Procedures.Growth(this);

    internal override void Declare(Footprint footprint) => footprint
        .Governs("procedures", when: footprint.State.Procedures.Unchanged(this) is null).Name(Name, "name")
        .Text(Source, Footprint.MaxPayloadBytes, "source").Text(Author, Footprint.MaxLabelLength, "author")
        .Each(Grants, 0, MaxGrants, "grants", grant => footprint.Text(grant, Footprint.MaxLabelLength, "grants"));
}

/// <summary>Deletes a procedure with all its versions.</summary>
public sealed record ProcedureDelete(string Name) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Procedures.Apply(this);

    internal override void Declare(Footprint footprint) => footprint.Governs("procedures", when: footprint.State.Procedures.Get(Name) is not null);
}

/// <summary>Identifies a call across its attempts, so that gateways let the oldest conflicting call go first. The state does not store it.</summary>
/// <param name="Origin">The gateway that orders the call with its other calls, and so need not yield to it; 0: none does.</param>
/// <param name="Since">The log index at which the call arrived.</param>
/// <param name="HoldMs">How long other calls yield after a conflict.</param>
public sealed record Contender(long Origin, long Call, long Since, long HoldMs);

/// <summary>The outcome of one run of a procedure on a gateway. Replicas apply its effects and never run code.</summary>
/// <param name="Arguments">
/// See <see cref="DigestOf"/>; in a Byzantine cluster, the JSON itself. With the name, it identifies the request: a retry may compute other effects.
/// </param>
/// <param name="Definition">The revision of the version that ran.</param>
/// <param name="Effects">The reads as conditions and the writes as the first branch.</param>
/// <param name="Result">The JSON that a retry gets. Empty if the request cannot be retried and needs no confirmation.</param>
public sealed record ProcedureCommit(
    string Name, ReadOnlyMemory<byte> Arguments, long Definition, Transaction Effects, IReadOnlyList<Fence> Fences, ReadOnlyMemory<byte> Result,
    Contender Contender) : Command, IWaitingCommand
{
    /// <summary>In a Byzantine cluster, how long the effects wait for other members to confirm them.</summary>
    public const long ConfirmationMs = 10_000;

    public const int MaxArgumentBytes = 1 << 20;

    private const int DigestBytes = 16;
    private const long MaxHoldMs = 60_000;

    long IWaitingCommand.WaitMs => ConfirmationMs;

    (LeaseTime Until, CommandResult Refusal)? IWaitingCommand.Waiting(ClusterState state, long ticket) =>
        state.Consortium.GetMotion(ticket) is { Missing: { } missing } motion ? (motion.ExpiresAt, missing) : null;

    internal override bool HasLongAnswer => true;

    internal override bool MultipliesWork => true;

    internal override void CountWork(WorkMeter meter) => Effects.CountWork(meter);

    /// <summary>A hash of a JSON value that does not depend on its formatting.</summary>
    public static byte[] DigestOf(ReadOnlySpan<byte> json) => SHA256.HashData(new ByteWriter { IsCanonical = true }.Json(json).WrittenSpan)[..DigestBytes];

    /// <summary>Whether the version that ran and everything that it read are unchanged.</summary>
    public bool IsCurrent(ClusterState state) => state.Procedures.Get(Name)?.Revision == Definition && AreReadsCurrent(state);

    public bool AreReadsCurrent(ClusterState state) => Effects.Compare.All(condition => condition.Holds(state));

    /// <summary>The rejection that a stale fencing token or an operation would cause now; null if there is none. Changes nothing.</summary>
    public CommandResult? Preview(ClusterState state)
    {
        if (Fences.Where(fence => !IsValid(fence)).ToList() is [var stale, ..])
        {
            var newest = state.Locks.Get(stale.Lock)?.Holds.Max(hold => (long?)hold.Token);
            return new CommandResult.FenceStale(stale.Lock, stale.Token, newest ?? state.TermTokenOf(stale.Lock));
        }

        var context = new ApplyContext(state.AppliedIndex.Value, state.Time, state.Lease, state.Lease, Reason: null, [], state.Formats.Version);
        return Transaction.RefusalOf(Effects.Then, succeeded: true, state, context);

        bool IsValid(Fence fence) =>
            state.TermTokenOf(fence.Lock) == fence.Token || new LockCondition(fence.Lock, null, fence.Token).Holds(state);
    }

    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        var isCurrent = IsCurrent(state);
        context.Events.Add(new ProcedureAttempted(Contender, isCurrent ? null : Effects.Compare));
        if (!isCurrent)
        {
            return new ProcedureResult.Conflict();
        }

        foreach (var fence in Fences)
        {
            if (state.Check(fence, context) is { } stale)
            {
                return stale;
            }
        }

        var result = new Transaction([], Effects.Then, []).Apply(state, context);
        return result is CommandResult.TransactionDone ? new ProcedureResult.Called(context.Index, state.Procedures.Get(Name)!.Version, Result) : result;
    }

    internal override void Declare(Footprint footprint)
    {
        footprint.Alone().Writes(footprint.State.Procedures, Name).Require(Arguments.Length <= MaxArgumentBytes, "args")
            .OptionalJson(Result, "result", int.MaxValue).Require(Effects.Else.Count == 0, "effects").Range(Contender.HoldMs, 0, MaxHoldMs, "holdMs")
            .Each(Fences, 0, Transaction.MaxOperations, "fences", fence => footprint.Name(fence.Lock, "fences"));
        footprint.Grants = footprint.State.Procedures.Get(Name)?.Grants is { Count: > 0 } grants ? grants : null;
        footprint.Includes(Effects);
    }
}

/// <summary>A <see cref="ProcedureCommit"/> was applied.</summary>
/// <param name="Conflicted">Its conditions if they did not hold; otherwise null.</param>
public sealed record ProcedureAttempted(Contender Contender, IReadOnlyList<Condition>? Conflicted) : StateEvent;

/// <summary>The result of a command about a procedure. A closed hierarchy; <see cref="ProcedureFormat"/> knows every case.</summary>
public abstract record ProcedureResult : CommandResult
{
    /// <param name="Changed">False if the version existed already.</param>
    public sealed record Defined(long Version, long Revision, bool Changed) : ProcedureResult;

    public sealed record Deleted : ProcedureResult;

    public sealed record NotFound : ProcedureResult;

    /// <param name="Version">The current version; 0 if there is none.</param>
    public sealed record Mismatch(long Version) : ProcedureResult;

    public sealed record Called(long Revision, long Version, ReadOnlyMemory<byte> Result) : ProcedureResult;

    /// <summary>Something that the run read has changed. The gateway runs the call again, so this result is neither remembered nor audited.</summary>
    public sealed record Conflict : ProcedureResult
    {
        internal override bool IsTransient => true;
    }
}
