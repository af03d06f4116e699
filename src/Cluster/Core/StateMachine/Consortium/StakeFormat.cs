namespace Quorate.Core.StateMachine.Consortium;

/// <summary>The binary encoding of the commands, results and state of proof of stake. Never reuse a tag.</summary>
internal static class StakeFormat
{
    private const int Since = 7;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(
                104,
                (ref reader) => new StakeFound(ReadPeriods(ref reader), reader.List((ref it) => new InitialStake(it.String(), it.VarInt(), it.VarInt()))),
                (writer, found) => writer.Item(found.Periods, Write).List(found.Members, (to, it) => to.String(it.Member).VarInt(it.Bonded).VarInt(it.Credit)),
                since: Since)
            .Add(105, (ref reader) => new StakeBond(reader.VarInt()), (writer, bond) => writer.VarInt(bond.Amount), since: Since)
            .Add(106, (ref reader) => new StakeUnbond(reader.VarInt()), (writer, unbond) => writer.VarInt(unbond.Amount), since: Since)
            .Add(107, (ref reader) => new StakeSlash(reader.OwnedBytes()), (writer, slash) => writer.Bytes(slash.Evidence.Span), since: Since);
        results
            .Add(
                105,
                (ref reader) => new StakeResult.Changed(reader.String(), reader.VarInt(), reader.VarInt(), reader.VarInt()),
                (writer, changed) => writer.String(changed.Member).VarInt(changed.Bonded).VarInt(changed.Unbonding).VarInt(changed.Weight))
            .Add(106, (ref reader) => new StakeResult.Slashed(reader.String(), reader.VarInt()), (writer, it) => writer.String(it.Member).VarInt(it.Burned))
            .Add(
                107,
                (ref reader) => new StakeResult.Refused(reader.OneOf<StakeRefusal>(), reader.VarInt()),
                (writer, refused) => writer.Byte((byte)refused.Reason).VarInt(refused.Limit));
    }

    public static void Write(ByteWriter writer, StakePeriods periods) => writer.VarInt(periods.EvidenceMs).VarInt(periods.UnbondingMs);

    public static StakePeriods ReadPeriods(ref ByteReader reader) => new(reader.VarInt(), reader.VarInt());

    public static void Write(ByteWriter writer, Staker staker) => writer
        .String(staker.Name).VarInt(staker.Bonded).List(staker.Unbondings, (to, it) => to.VarInt(it.Amount).Lease(it.ReleaseAt).VarInt(it.LastHeight))
        .List(staker.RetiredKeys, (to, it) => to.String(it.Key).VarInt(it.LastHeight)).Lease(staker.RestedAt).VarInt(staker.FeeCarry).VarInt(staker.Fees);

    public static Staker ReadStaker(ref ByteReader reader) => new(
        reader.String(), reader.VarInt(), reader.List((ref each) => new Unbonding(each.VarInt(), each.Lease(), each.VarInt())),
        reader.List((ref each) => new RetiredKey(each.String(), each.VarInt())))
    {
        RestedAt = reader.Lease(),
        FeeCarry = reader.VarInt(),
        Fees = reader.VarInt(),
    };

    public static void Write(ByteWriter writer, Slashing it) => writer
        .String(it.Member).List(it.Keys, (to, key) => to.String(key)).VarInt(it.Height).VarInt(it.Burned).String(it.Reporter).VarInt(it.Index).Time(it.At);

    public static Slashing ReadSlashing(ref ByteReader reader) =>
        new(reader.String(), reader.List((ref each) => each.String()), reader.VarInt(), reader.VarInt(), reader.String(), reader.VarInt(), reader.Time());
}
