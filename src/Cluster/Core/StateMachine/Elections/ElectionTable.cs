namespace Quorate.Core.StateMachine.Elections;

/// <summary>
/// Named elections among the clients of the cluster: one leads, the others wait in the order in which they came. Candidacies are bound
/// by a TTL or a session; each term has a fencing token.
/// </summary>
public sealed partial class ElectionTable : StateTable
{
    /// <summary>Candidates of one election, the leader included. With the longest names and values, their snapshot record must fit in 64 MiB.</summary>
    public const int MaxCandidates = 12_000;

    /// <summary>Past terms remembered of one election.</summary>
    public const int KeptTerms = 100;

    /// <summary>Elections that nobody stands in and that are remembered for their past terms; beyond it, the one idle longest is forgotten.</summary>
    public const int KeptIdle = 1000;

    private const int MaxCandidatesBeforeFormat7 = 1024;

    private readonly CowTree<string, ElectionState> _elections = new(StringComparer.Ordinal, SizeOf);

    public int Count => _elections.Count;

    /// <summary>What elections with their candidates and past terms count for; see <see cref="StateSize"/>.</summary>
    internal override long Size => _elections.Bytes;

    /// <summary>
    /// The newest token of the lock with a name. A fence names either, so an election must not issue that token too.
    /// </summary>
    internal Func<string, long> NewestLockToken { get; set; } = _ => 0;

    /// <summary>A holder of the lock with a name; null if it is free.</summary>
    internal Func<string, string?> HolderOf { get; set; } = _ => null;

    public ElectionState? Get(string name) => _elections.TryGet(name, out var state) ? state : null;

    /// <summary>Elections by name with a prefix, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<ElectionState> Range(string prefix, string? from = null) => _elections.Range(prefix, from);

    /// <summary>Where a candidate stands; null when it does not.</summary>
    public CommandResult.ElectionStanding? Standing(string name, string candidate) =>
        Get(name) is { } state && state.Find(candidate) is not null ? Standing(state, candidate) : null;

    /// <summary>What a candidate wants everybody to know; null: it does not stand.</summary>
    internal ReadOnlyMemory<byte>? ValueOf(string name, string candidate) => Get(name)?.Find(candidate)?.Value;

    internal override StateFormat? Format => ElectionFormat.Declare;

    internal override IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(ElectionFormat.ElectionTag, _elections.Freeze(), ElectionFormat.Write);

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag != ElectionFormat.ElectionTag)
        {
            return false;
        }

        var state = ElectionFormat.Read(ref reader);
        _elections.Set(state.Name, state);
        Index(state, add: true);
        foreach (var candidate in state.Waiting)
        {
            Index(state.Name, candidate, add: true);
        }

        return true;
    }

    internal CommandResult Apply(ElectionCampaign campaign, in ApplyContext context)
    {
        var state = Get(campaign.Name) ?? ElectionState.New(campaign.Name);
        if (state.Leader is null && context.Rules.HasOneLeaderPerName && HolderOf(campaign.Name) is { } holder)
        {
            // The holder counts as the leader. An election without a leader has no queue, so the gateway waits instead.
            return new CommandResult.ElectionStanding(1, null, Due(campaign.TtlMs, context), holder);
        }

        var since = state.Find(campaign.Candidate)?.Since;
        var limit = context.Rules.AdmitsManyWaiters ? MaxCandidates : MaxCandidatesBeforeFormat7;
        var candidate = new Candidate(
            campaign.Candidate, campaign.Value, since ?? context.Time, Due(campaign.TtlMs, context), campaign.TtlMs, campaign.Session);
        if (state.Leader is { } leader && leader.Candidate.Name == campaign.Candidate)
        {
            state = state with { Leader = leader with { Candidate = candidate } };
        }
        else if (since is not null)
        {
            state = Enqueue(state, candidate);
        }
        else if (state.Leader is null)
        {
            state = Elect(state, candidate, context);
        }
        else if (state.Waiting.Count + 1 >= limit)
        {
            return new CommandResult.ElectionFull(limit);
        }
        else
        {
            state = Enqueue(state, candidate);
        }

        Store(state, context);
        return Standing(state, campaign.Candidate);
    }

    internal CommandResult Apply(ElectionRenew renew, in ApplyContext context)
    {
        if (LedBy(renew.Name, renew.Candidate, renew.Token) is not { } state)
        {
            return Lost(renew.Name);
        }

        var leader = state.Leader!;
        var renewed = state with { Leader = leader with { Candidate = leader.Candidate with { ExpiresAt = Due(leader.Candidate.TtlMs, context) } } };
        Store(renewed, context);
        return Standing(renewed, renew.Candidate);
    }

    internal CommandResult Apply(ElectionProclaim proclaim, in ApplyContext context)
    {
        if (Refusal(proclaim) is { } refusal)
        {
            return refusal;
        }

        var state = Get(proclaim.Name)!;
        var leader = state.Leader!;
        var proclaimed = state with { Leader = leader with { Candidate = leader.Candidate with { Value = proclaim.Value } } };
        Store(proclaimed, context);
        return Standing(proclaimed, proclaim.Candidate);
    }

    internal CommandResult Apply(ElectionResign resign, in ApplyContext context)
    {
        if (Refusal(resign) is { } refusal)
        {
            return refusal;
        }

        var state = Get(resign.Name)!;
        var led = state.Leader?.Candidate.Name == resign.Candidate;
        Store(Without(state, resign.Candidate, TermEnd.Resigned, context), context);
        return new CommandResult.ElectionResigned(led);
    }

    /// <summary>What the command would be refused with; null when nothing stands in its way.</summary>
    internal CommandResult? Refusal(ElectionProclaim proclaim) =>
        LedBy(proclaim.Name, proclaim.Candidate, proclaim.Token) is null ? Lost(proclaim.Name) : null;

    /// <summary>What the command would be refused with; null when nothing stands in its way.</summary>
    internal CommandResult? Refusal(ElectionResign resign)
    {
        if (resign.Token is { } token)
        {
            return LedBy(resign.Name, resign.Candidate, token) is null ? Lost(resign.Name) : null;
        }

        return Get(resign.Name)?.Find(resign.Candidate) is not null ? null : new CommandResult.CandidateNotFound();
    }

    /// <summary>Where a candidate stands that was answered before: it may have lost since.</summary>
    internal CommandResult AsOfNow(string name, string candidate, CommandResult answer) => answer is not CommandResult.ElectionStanding standing ? answer
        : Standing(name, candidate) is { } current && (standing.Token is null || standing.Token == current.Token) ? current
        : Lost(name);

    internal override string Area => "elections";

    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) => item.Kind == ItemKind.Whole
        ? writer.Optional(Get(item.Name)?.Leader, (to, leader) => to.VarInt(leader.Token).Bytes(leader.Candidate.Value.Span))
        : writer.Optional(Get(item.Name)?.Find(item.Part), (to, candidate) => to.Time(candidate.Since));

    internal override long? Measure(StateItem item) => Get(item.Name) is not { } election ? null
        : item.Kind == ItemKind.Whole ? StateSize.Of(item.Name) + election.Past.Sum(term => StateSize.Of(term.Leader + term.Reason) + term.Value.Length)
        : StateSize.Of(item.Part) + election.Find(item.Part)?.Value.Length;

    private CommandResult.ElectionLost Lost(string name) => new(Get(name)?.Leader?.Token);

    private ElectionState? LedBy(string name, string candidate, long token) =>
        Get(name) is { Leader: { } leader } state && leader.Candidate.Name == candidate && leader.Token == token ? state : null;

    /// <summary>Where a candidate stands after a command of its own.</summary>
    private static CommandResult.ElectionStanding Standing(ElectionState state, string name)
    {
        var leader = state.Leader!;
        var position = ElectionState.QueueIndex.PositionOf(state.Waiting, name) + 1;
        return new CommandResult.ElectionStanding(position, position == 0 ? leader.Token : null, state.Find(name)!.ExpiresAt, leader.Candidate.Name);
    }

    /// <summary>Takes a candidate out; when it led, the next in the queue whose time is not over leads.</summary>
    private ElectionState Without(ElectionState state, string name, TermEnd cause, in ApplyContext context)
    {
        if (state.Leader is not { } leader || leader.Candidate.Name != name)
        {
            return Dequeue(state, state.Find(name)!, context);
        }

        var term = new PastTerm(leader.Token, name, leader.Candidate.Value, leader.From, context.Time, cause, context.Reason);
        var past = state.Past.Count < KeptTerms ? state.Past.Append(term) : state.Past.Skip(1).Append(term);
        var vacant = state with { Leader = null, Past = [.. past] };
        foreach (var expired in state.ExpiredWaiters(context.Over))
        {
            vacant = Dequeue(vacant, expired, context);
        }

        var next = vacant.Waiting is [var first, ..] ? first : null;
        context.Events.Add(new StateEvent.ElectionTermEnded(state.Name, term, next?.Name));
        return next is null ? vacant : Elect(Dequeue(vacant, next, context), next, context);
    }

    private ElectionState Elect(ElectionState state, Candidate candidate, in ApplyContext context)
    {
        var newestLock = context.Rules.FencesTerms ? NewestLockToken(state.Name) : 0;

        // Two terms may begin in one entry, when a term and the next one's session end together: the token still grows.
        var token = Math.Max(context.Index, Math.Max(state.NewestToken, newestLock) + 1);
        var fresh = candidate with { ExpiresAt = Due(candidate.TtlMs, context) };
        return state with { Leader = new Incumbent(fresh, token, context.Time), NewestToken = token };
    }

    private static Clocks.LeaseTime? Due(long? ttlMs, in ApplyContext context) => ttlMs is { } ttl ? context.Lease.AddMs(ttl) : null;
}
