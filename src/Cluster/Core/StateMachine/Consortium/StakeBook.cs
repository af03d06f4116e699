using Quorate.Core.StateMachine.Ledger;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>
/// Proof of stake. All credit stays in the ledger, and this class records whose it is.
/// <code>
///   fees ──▶ member's account ──bond──▶ bonded ──unbond, removal──▶ unbonding ──period──▶ member's account
///                                          └─────────evidence───────────┴──▶ burned
/// </code>
/// </summary>
/// <remarks>It is outside of the quota, so that a full cluster can slash. The rate of changes and the number of admissions bound its size.</remarks>
public sealed class StakeBook
{
    /// <summary>Each change of weights lengthens all later receipts. A member gets this many, and one more per <see cref="ChangeIntervalMs"/>.</summary>
    public const int ChangeBurst = 100;
    public const long ChangeIntervalMs = Footprint.DayMs / 4;

    /// <summary>Votes carry a height and no time, so the time of a height is sampled. Evidence counts for up to one sample longer than its period.</summary>
    private const int SamplesPerPeriod = 64;

    private readonly ClusterState _state;
    private readonly SortedList<string, Staker> _stakers = new(StringComparer.Ordinal);
    private readonly List<(long Height, LeaseTime At)> _samples = [];

    internal StakeBook(ClusterState state, StakePeriods periods) => (_state, Periods) = (state, periods);

    public StakePeriods Periods { get; }

    /// <summary>Members, and former members that can still be slashed, by name. The state must not change meanwhile.</summary>
    public IEnumerable<Staker> Stakers => _stakers.Values;

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<Slashing> Slashings { get; private set; } = [];

    /// <summary>Evidence for lower heights has expired.</summary>
    public long OldestEvidenceHeight { get; private set; }

    private ConsortiumTable Table => _state.Consortium;

    private LedgerTable Ledger => _state.Ledger;

    /// <summary>A change in block h takes effect at h+2.</summary>
    private long LastHeight => Table.Height + 1;

    public Staker? Get(string member) => _stakers.GetValueOrDefault(member);

    /// <summary>Why a correctly signed double vote would not be punished now; null if it would.</summary>
    public StakeRefusal? Evaluate(string key, long height) =>
        IsSlashed(key) ? StakeRefusal.AlreadySlashed
        : height < OldestEvidenceHeight ? StakeRefusal.EvidenceExpired
        : SignerOf(key) is null ? StakeRefusal.UnknownSigner
        : null;

    /// <summary>A slashed key never returns, and a key that can still be slashed does not pass to another member.</summary>
    internal bool Admits(ConsortiumMember member) =>
        member.Keys.All(key => !IsSlashed(key) && (SignerOf(key)?.Name ?? member.Name) == member.Name);

    internal void Found(StakeFound found, in ApplyContext context)
    {
        foreach (var account in (string[])[StakeAccounts.Genesis, StakeAccounts.Bonded, StakeAccounts.Unbonding, StakeAccounts.Burned, StakeAccounts.Fees])
        {
            Ledger.Open(account, isIssuer: account == StakeAccounts.Genesis, context);
        }

        foreach (var (member, bonded, credit) in found.Members)
        {
            _stakers[member] = Open(member, context) with { Bonded = bonded };
            Ledger.Post(StakeAccounts.Genesis, StakeAccounts.Bonded, bonded, $"genesis bond of {member}", context);
            Ledger.Post(StakeAccounts.Genesis, StakeAccounts.Of(member), credit, "genesis credit", context);
        }

        Table.Reweigh(context);
    }

    /// <param name="amount">Negative to unbond.</param>
    internal StakeResult Change(string member, long amount, in ApplyContext context)
    {
        var (staker, available) = (_stakers[member], Ledger.Get(StakeAccounts.Of(member))!.Available);
        var restedAt = (staker.RestedAt > context.Lease ? staker.RestedAt : context.Lease).AddMs(ChangeIntervalMs);
        var waitMs = restedAt.Ms - context.Lease.Ms - (ChangeBurst * ChangeIntervalMs);
        StakeResult.Refused? refusal = amount > available ? new(StakeRefusal.InsufficientCredit, available)
            : -amount > staker.Bonded ? new(StakeRefusal.InsufficientBond, staker.Bonded)
            : amount > StakeBond.MaxBonded - staker.Bonded ? new(StakeRefusal.BondTooLarge, StakeBond.MaxBonded - staker.Bonded)
            : waitMs > 0 ? new(StakeRefusal.TooManyChanges, waitMs)
            : null;
        if (refusal is not null)
        {
            return refusal;
        }

        if (amount > 0)
        {
            Ledger.Post(StakeAccounts.Of(member), StakeAccounts.Bonded, amount, $"bond of {member}", context);
        }

        staker = amount > 0 ? staker with { Bonded = staker.Bonded + amount } : Unbond(staker, -amount, context);
        Store(staker with { RestedAt = restedAt }, context);
        Table.Reweigh(context);
        return new StakeResult.Changed(member, staker.Bonded, staker.Unbonding, Table.Roster.Get(member)!.Weight);
    }

    internal StakeResult Apply(StakeSlash slash, string reporter, in ApplyContext context)
    {
        var vote = Table.Verifier?.VerifyEvidence(slash.Evidence);
        if ((vote is null ? StakeRefusal.NotEvidence : vote.IsSigned ? Evaluate(vote.Key, vote.Height) : StakeRefusal.InvalidSignature) is { } refusal)
        {
            return new StakeResult.Refused(refusal);
        }

        var staker = SignerOf(vote!.Key)!;
        var (name, burned, member) = (staker.Name, staker.Bonded + staker.Unbonding, Table.Roster.Get(staker.Name));
        Ledger.Post(StakeAccounts.Bonded, StakeAccounts.Burned, staker.Bonded, $"slashing of {name}", context);
        Ledger.Post(StakeAccounts.Unbonding, StakeAccounts.Burned, staker.Unbonding, $"slashing of {name}", context);
        string[] keys = [.. staker.RetiredKeys.Select(each => each.Key).Prepend(vote.Key).Append(member?.VotingKey).OfType<string>().Distinct()];
        Slashings = [.. Slashings, new Slashing(name, keys, vote.Height, burned, reporter, context.Index, context.Time)];
        Store(staker with { Bonded = 0, Unbondings = [] }, context);

        // A cluster cannot be empty, so its last member loses only the bond.
        if (member is not null && Table.Roster.Members.Count > 1)
        {
            Table.Replace(name, null, context);
        }

        return new StakeResult.Slashed(name, burned);
    }

    /// <summary>Follows an admission, a change of keys or a removal.</summary>
    internal void Replace(string name, ConsortiumMember? before, ConsortiumMember? after, in ApplyContext context)
    {
        var staker = Get(name) ?? Open(name, context);
        if (before is not null && before.VotingKey != after?.VotingKey)
        {
            staker = staker with { RetiredKeys = [.. staker.RetiredKeys, new RetiredKey(before.VotingKey, LastHeight)] };
        }

        Store(after is null && staker.Bonded > 0 ? Unbond(staker, staker.Bonded, context) : staker, context);
    }

    /// <summary>A recovered cluster counts its blocks from 1, and accepts no evidence from the old one.</summary>
    internal void RestartHeights()
    {
        _samples.Clear();
        OldestEvidenceHeight = 0;
        foreach (var staker in _stakers.Values.ToList())
        {
            _stakers[staker.Name] = staker with { RetiredKeys = [], Unbondings = [.. staker.Unbondings.Select(each => each with { LastHeight = 0 })] };
        }
    }

    /// <summary>The members with the weights that their bonds give them.</summary>
    /// <param name="added">Is counted as part of the bond of <paramref name="staker"/>.</param>
    internal Roster Weigh(Roster roster, string? staker = null, long added = 0)
    {
        var weights = _state.Rules.WeightsOf([.. roster.Members.Select(member => (Get(member.Name)?.Bonded ?? 0) + (member.Name == staker ? added : 0))]);
        return weights.SequenceEqual(roster.Members.Select(member => member.Weight))
            ? roster
            : new Roster(roster.Members.Select((member, i) => member with { Weight = weights[i] }));
    }

    /// <summary>Fractions have the old total weight as denominator. The units behind them stay in the fee account, and are split again.</summary>
    internal void ResetFeeCarries() => _stakers.Values.ToList().ForEach(staker => _stakers[staker.Name] = staker with { FeeCarry = 0 });

    /// <summary>Pays out the whole units of each member's share of new fees, and carries the fractions.</summary>
    internal void SplitFees(in ApplyContext context)
    {
        var (roster, balance) = (Table.Roster, Ledger.Get(StakeAccounts.Fees)!.Balance);
        var fees = balance == 0 ? 0 : balance - (_stakers.Values.Sum(staker => staker.FeeCarry) / roster.TotalWeight);
        for (var i = 0; fees > 0 && i < roster.Members.Count; i++)
        {
            var staker = _stakers[roster.Members[i].Name];
            var (share, carry) = Int128.DivRem(((Int128)fees * roster.Members[i].Weight) + staker.FeeCarry, roster.TotalWeight);

            // A share that would overflow the member's account stays, and counts as new fees after the next entry.
            var paid = Ledger.Post(StakeAccounts.Fees, StakeAccounts.Of(staker.Name), (long)share, memo: null, context) is null ? share : 0;
            _stakers[staker.Name] = staker with { FeeCarry = (long)carry, Fees = long.CreateSaturating(staker.Fees + paid) };
        }
    }

    internal void ExpireDue(in ApplyContext context)
    {
        if (_samples.Count == 0 || context.Lease >= _samples[^1].At.AddMs(Periods.EvidenceMs / SamplesPerPeriod))
        {
            _samples.Add((Table.Height, context.Lease));
        }

        while (_samples[0].At.AddMs(Periods.EvidenceMs) <= context.Over)
        {
            OldestEvidenceHeight = _samples[0].Height;
            _samples.RemoveAt(0);
        }

        for (var i = _stakers.Count - 1; i >= 0; i--)
        {
            Release(_stakers.GetValueAtIndex(i), context);
        }
    }

    internal void Write(ByteWriter writer) => writer
        .Item(Periods, StakeFormat.Write).VarInt(OldestEvidenceHeight).List(_samples, (to, sample) => to.VarInt(sample.Height).Lease(sample.At))
        .List([.. _stakers.Values], StakeFormat.Write).List(Slashings, StakeFormat.Write);

    internal static StakeBook Read(ClusterState state, ref ByteReader reader)
    {
        var book = new StakeBook(state, StakeFormat.ReadPeriods(ref reader)) { OldestEvidenceHeight = reader.VarInt() };
        book._samples.AddRange(reader.List((ref each) => (each.VarInt(), each.Lease())));
        Array.ForEach(reader.List(StakeFormat.ReadStaker), staker => book._stakers[staker.Name] = staker);
        book.Slashings = reader.List(StakeFormat.ReadSlashing);
        return book;
    }

    private bool IsSlashed(string key) => Slashings.Any(each => each.Keys.Contains(key));

    private Staker? SignerOf(string key) => _stakers.Values.FirstOrDefault(staker =>
        Table.Roster.Get(staker.Name)?.VotingKey == key || staker.RetiredKeys.Any(retired => retired.Key == key));

    private Staker Open(string member, in ApplyContext context)
    {
        Ledger.Open(StakeAccounts.Of(member), isIssuer: false, context);
        Table.Owners.Update(new StateItem(Ledger.Area, StakeAccounts.Of(member), ItemKind.Whole), member);
        return new Staker(member, 0, [], []);
    }

    private void Store(Staker staker, in ApplyContext context)
    {
        _stakers[staker.Name] = staker;
        context.Events.Add(new StakeChanged(staker.Name));
    }

    private Staker Unbond(Staker staker, long amount, in ApplyContext context)
    {
        Ledger.Post(StakeAccounts.Bonded, StakeAccounts.Unbonding, amount, $"unbonding of {staker.Name}", context);
        var unbonding = new Unbonding(amount, context.Lease.AddMs(Periods.UnbondingMs), LastHeight);
        return staker with { Bonded = staker.Bonded - amount, Unbondings = [.. staker.Unbondings, unbonding] };
    }

    private void Release(Staker staker, in ApplyContext context)
    {
        while (staker.Unbondings is [var oldest, ..] && oldest.ReleaseAt <= context.Over && oldest.LastHeight < OldestEvidenceHeight
            && Ledger.Post(StakeAccounts.Unbonding, StakeAccounts.Of(staker.Name), oldest.Amount, "end of unbonding", context) is null)
        {
            Store(staker = staker with { Unbondings = [.. staker.Unbondings.Skip(1)] }, context);
        }

        while (staker.RetiredKeys is [var retired, ..] && retired.LastHeight < OldestEvidenceHeight)
        {
            _stakers[staker.Name] = staker = staker with { RetiredKeys = [.. staker.RetiredKeys.Skip(1)] };
        }

        if (staker is { Unbondings: [], RetiredKeys: [] } && Table.Roster.Get(staker.Name) is null)
        {
            _stakers.Remove(staker.Name);
        }
    }
}
