using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Core.StateMachine.Sessions;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>The tables that each member has for itself, and what the cluster has recorded about the member.</summary>
/// <param name="number">Distinguishes the member's request ids. Never reused.</param>
internal sealed class MemberState(string name, long number)
{
    public string Name => name;

    public long Number => number;

    public AccessTable Access { get; } = new() { Member = name };

    public GatewayRecordTable Records { get; } = new();

    public RetryTable Retries { get; } = new();

    public StateTable[] Tables => [Access, Records, Retries];

    /// <summary>The lease time, in units of work, until which the member has used its budget; see <see cref="MemberGate"/>.</summary>
    public long BusyUntil { get; set; }

    /// <summary>The last mark for which the member reported the agreed hash.</summary>
    public long LastMatch { get; set; }

    /// <summary>A later mark for which it reported another hash, with the positions of the tables that differed; 0 if there is none.</summary>
    public (long Mark, byte[] Tables) Diverged { get; set; } = (0, []);
}

/// <summary>The members and policies of a Byzantine cluster, with its motions, checkpoints and owners. Empty in every other cluster.</summary>
public sealed class ConsortiumTable : StateTable
{
    /// <summary>A member's number has 15 bits in a request id.</summary>
    private const long MaxAdmissions = short.MaxValue;

    private const string PrivateRoot = "_system/members/";

    private readonly ClusterState _state;
    private readonly SortedList<string, MemberState> _members = new(StringComparer.Ordinal);
    private long _admissions;

    internal ConsortiumTable(ClusterState state) => _state = state;

    public bool IsFounded { get; private set; }

    /// <summary>
    /// Whether this is a Byzantine cluster with the rules of <see cref="Formats.LogRules.IsolatesMembers"/>.
    /// </summary>
    public bool IsolatesMembers => IsFounded && _state.Formats.Rules.IsolatesMembers;

    public Roster Roster { get; private set; } = Roster.Empty;

    /// <summary>Longest prefix first. A policy for one area precedes the policy for all areas.</summary>
    public IReadOnlyList<MemberPolicy> Policies { get; private set; } = [];

    /// <summary>The latest marks with their reports, oldest first.</summary>
    public IReadOnlyList<Checkpoint> Checkpoints => Marks.All;

    /// <summary>The members whose latest reported state differs from the agreed state.</summary>
    public IReadOnlyList<Divergence> Divergences => [.. Members.Where(member => member.Diverged.Mark > 0).Select(member => new Divergence(
        member.Name, member.Diverged.Mark, member.LastMatch, [.. member.Diverged.Tables.Select(table => NameOf(_state.Tables[table]))]))];

    /// <summary>Null unless the genesis has stake.</summary>
    public StakeBook? Stake { get; private set; }

    /// <summary>The height of the block that is being applied. Like <see cref="Verifier"/>, it is an input and no part of a snapshot.</summary>
    internal long Height { get; private set; }

    /// <summary>Null before the first <see cref="BeginBlock"/>. No proof is valid then.</summary>
    internal IChainVerifier? Verifier { get; private set; }

    // Created on first use, so that other clusters do not load them.
    internal MemberGate Gate => field ??= new(_state, this);

    internal MotionBook Votes => field ??= new(_state, this);

    internal CheckpointLog Marks => field ??= new(_state, this);

    internal OwnerIndex Owners => field ??= new(_state);

    /// <summary>Exists once the cluster is founded.</summary>
    internal RetainedTransfers Transfers => (RetainedTransfers)_state.Ledger.Retained!;

    internal IList<MemberState> Members => _members.Values;

    internal bool CanAdmit => _admissions < MaxAdmissions;

    internal override StateFormat? Format => ConsortiumFormat.Declare;

    internal override long Size
    {
        get
        {
            var size = IsFounded ? Transfers.Bytes : 0;
            for (var i = 0; i < _members.Count; i++)
            {
                var member = _members.GetValueAtIndex(i);
                size += member.Access.Size + member.Retries.Size;
            }

            return size;
        }
    }

    internal override LeaseTime? NextDue => IsFounded ? Members.Select(member => member.Access.NextDue).Append(Votes.NextDue).Min() : null;

    /// <summary>In every area, only this member may write the names with this prefix.</summary>
    public static string PrivatePrefix(string member) => $"{PrivateRoot}{member}/";

    /// <summary>The engine calls this before the entries of each block, with the same values on every member.</summary>
    public ConsortiumTable BeginBlock(long height, IChainVerifier verifier)
    {
        (Height, Verifier) = (height, verifier);
        return this;
    }

    /// <summary>The policy that applies to a name; null if every member may write it.</summary>
    public MemberPolicy? PolicyOf(string area, string name) =>
        Policies.FirstOrDefault(policy => policy.IsIn(area) && name.StartsWith(policy.Prefix, StringComparison.Ordinal));

    /// <summary>Pending and recently ended motions, oldest first. The table must not change meanwhile.</summary>
    public IEnumerable<Motion> Motions() => Votes.All();

    public Motion? GetMotion(long id) => Votes.Get(id);

    /// <summary>The bytes of the state that a member is charged for.</summary>
    public long UsageOf(string member) =>
        Owners.UsageOf(member) + (StateOf(member)?.Access.Size ?? 0) + _state.Ledger.EvictedIds.BytesOf(member);

    /// <summary>Each member's part of a quota. The last quarter is for history, events and remembered results.</summary>
    public long ShareOf(long quotaBytes) => quotaBytes / 4 * 3 / Math.Max(Roster.Members.Count, 1);

    public string? AccountOwner(string account) => Owners.OwnerOf(new StateItem(_state.Ledger.Area, account, ItemKind.Whole));

    public string? SessionOwner(long session) => _state.Sessions.Get(session) is null ? null : Owners.Get(SessionTable.ItemOf(session))?.Member;

    /// <summary>The members and weights that a command would leave. A bond that would be refused changes nothing.</summary>
    public Roster RosterAfter(Command command, string signer) => command switch
    {
        MemberPut put when Roster.With(put.Member.Name, put.Member) is var roster => Stake?.Weigh(roster) ?? roster,
        MemberRemove remove when Roster.With(remove.Name, null) is { Members.Count: > 0 } roster => Stake?.Weigh(roster) ?? roster,
        StakeBond bond when Stake is not null && bond.Amount <= Math.Min(_state.Ledger.Get(StakeAccounts.Of(signer))?.Available ?? 0, StakeBond.MaxBonded) =>
            Stake.Weigh(Roster, signer, bond.Amount),
        StakeUnbond unbond when unbond.Amount <= Stake?.Get(signer)?.Bonded => Stake.Weigh(Roster, signer, -unbond.Amount),
        _ => Roster,
    };

    /// <summary>The member whose <see cref="PrivatePrefix"/> a name has; null if it has none.</summary>
    internal static string? PrivateOwner(string name) =>
        name.StartsWith(PrivateRoot, StringComparison.Ordinal) && name.IndexOf('/', PrivateRoot.Length) is > 0 and var end
            ? name[PrivateRoot.Length..end]
            : null;

    internal MemberState? StateOf(string? member) => member is null ? null : _members.GetValueOrDefault(member);

    internal CommandResult Apply(ConsortiumFound found, in ApplyContext context)
    {
        if ((IsFounded ? "members" : found.InvalidField) is { } field)
        {
            return ConsortiumResult.Reject(RejectionKind.Invalid, field);
        }

        (IsFounded, Roster, _state.Ledger.Retained) = (true, new Roster(found.Members), new RetainedTransfers(_state));
        foreach (var member in Roster.Members)
        {
            _members.Add(member.Name, new MemberState(member.Name, ++_admissions));
        }

        SetPolicies(found.Policies);
        context.Events.Add(new MembersChanged(Roster));

        // The local member's tables exist only now.
        _state.LocalMember = _state.LocalMember;
        return new CommandResult.Done();
    }

    internal CommandResult Apply(StakeFound found, in ApplyContext context)
    {
        if (!IsFounded || Stake is not null || !found.IsValidFor(Roster))
        {
            return ConsortiumResult.Reject(RejectionKind.Invalid, "stake");
        }

        Stake = new StakeBook(_state, found.Periods);
        Stake.Found(found, context);
        return new CommandResult.Done();
    }

    /// <summary>Converts the state of format 7. Its pending motions end, because the state that they were meant for is not known.</summary>
    internal void BeginIsolation(in ApplyContext context)
    {
        Votes.LapseAll("format", context);
        foreach (var entry in _state.Ledger.Journal.Entries())
        {
            Transfers.Add(entry.Sequence, entry.Transfer);
            Transfers.Shorten();
        }
    }

    /// <summary>Makes the weights follow the bonds.</summary>
    internal void Reweigh(in ApplyContext context)
    {
        if (Stake!.Weigh(Roster) is var weighed && weighed != Roster)
        {
            SetRoster(weighed, context);
        }
    }

    internal CommandResult Replace(string name, ConsortiumMember? member, in ApplyContext context)
    {
        Stake?.Replace(name, Roster.Get(name), member, context);
        var roster = Roster.With(name, member);
        SetRoster(Stake?.Weigh(roster) ?? roster, context);
        if (member is null)
        {
            _members.Remove(name);
            Votes.Remove(name, context);
            Marks.Remove(name);
        }
        else if (!_members.ContainsKey(name))
        {
            _members.Add(name, new MemberState(name, ++_admissions));
        }

        return new CommandResult.Done();
    }

    internal CommandResult Replace(string area, string prefix, MemberPolicy? policy, in ApplyContext context)
    {
        SetPolicies(Policies.Where(other => !other.IsFor(area, prefix)).Append(policy).OfType<MemberPolicy>());
        context.Events.Add(new PoliciesChanged());
        return new CommandResult.Done();
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        if (!IsFounded)
        {
            return;
        }

        for (var i = 0; i < Members.Count; i++)
        {
            Members[i].Access.ExpireDue(context);
            Members[i].Retries.ExpireDue(context);
            Members[i].Retries.ExpireMarkers(_state.KeyCapacity, context.Over);
        }

        Votes.ExpireDue(context);
        Transfers.ExpireDue(context.Over);
        Stake?.ExpireDue(context);
    }

    internal override IEnumerable<SnapshotRecord> Freeze()
    {
        if (!IsFounded)
        {
            return [];
        }

        var head = new ByteWriter().VarInt(_admissions).List(Roster.Members, ConsortiumFormat.Write).List(Policies, ConsortiumFormat.Write)
            .List([.. Members], ConsortiumFormat.Write);
        Marks.Write(head);
        Owners.Write(head);
        Stake?.Write(head);
        var own = Members.SelectMany(member => member.Tables.Select(table => (member.Name, Records: table.Freeze()))).ToList();
        return own
            .SelectMany(table => table.Records.Select(record =>
                RecordOf(Part.MemberRecord, writer => record.Write(writer.String(table.Name).Byte(record.Tag)))))
            .Prepend(RecordOf(Part.Head, writer => writer.Raw(head.WrittenSpan)))
            .Concat(Votes.Freeze().Select(motion => RecordOf(Part.Motion, writer => ConsortiumFormat.Write(writer, motion))))
            .Concat(Owners.Freeze().Select(holding => RecordOf(Part.Holding, writer => ConsortiumFormat.Write(writer, holding))))
            .Concat(Transfers.Freeze().Select(transfer => RecordOf(Part.Transfer, writer => ConsortiumFormat.Write(writer, transfer))));
    }

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag == ConsortiumFormat.SnapshotTag ? reader.OneOf<Part>() : default(Part?))
        {
            case Part.Head:
                (IsFounded, _admissions, Roster) = (true, reader.VarInt(), new Roster(reader.List(ConsortiumFormat.ReadMember)));
                _state.Ledger.Retained = new RetainedTransfers(_state);
                Policies = reader.List(ConsortiumFormat.ReadPolicy);
                Array.ForEach(reader.List(ConsortiumFormat.ReadMemberState), member => _members[member.Name] = member);
                Marks.Read(ref reader);
                Owners.Read(ref reader);
                Stake = reader.Remaining > 0 ? StakeBook.Read(_state, ref reader) : null;
                return true;
            case Part.MemberRecord:
                var (tables, inner) = (StateOf(reader.String())?.Tables ?? [], reader.Byte());
                foreach (var table in tables)
                {
                    if (table.Restore(inner, ref reader))
                    {
                        return true;
                    }
                }

                throw new FormatException("a record belongs to no table of a member");
            case Part.Motion:
                Votes.Store(ConsortiumFormat.ReadMotion(ref reader));
                return true;
            case Part.Holding:
                Owners.Store(ConsortiumFormat.ReadHolding(ref reader));
                return true;
            case Part.Transfer when IsFounded:
                Transfers.Store(ConsortiumFormat.ReadTransfer(ref reader));
                return true;
            default:
                return false;
        }
    }

    private static SnapshotRecord RecordOf(Part part, Action<ByteWriter> write) => new(ConsortiumFormat.SnapshotTag, writer => write(writer.Byte((byte)part)));

    private static string NameOf(StateTable table) => table.GetType().Name.Replace("Table", "", StringComparison.Ordinal);

    private void SetRoster(Roster roster, in ApplyContext context)
    {
        Roster = roster;
        Stake?.ResetFeeCarries();
        context.Events.Add(new MembersChanged(roster));
    }

    private void SetPolicies(IEnumerable<MemberPolicy> policies) => Policies =
    [
        .. policies.OrderByDescending(policy => policy.Prefix.Length).ThenBy(policy => policy.Prefix, StringComparer.Ordinal)
            .ThenByDescending(policy => policy.Area, StringComparer.Ordinal),
    ];

    /// <summary>The second byte of each snapshot record.</summary>
    private enum Part : byte
    {
        Head = 1,
        MemberRecord = 2,
        Motion = 3,
        Holding = 4,
        Transfer = 5,
    }
}
