using System.Numerics;

namespace Quorate.Tendermint.Chain;

/// <summary>A member as consensus sees it.</summary>
/// <param name="Key">The only key that votes and proposes for the member.</param>
public sealed record Validator(string Name, PublicKey Key, long Weight)
{
    /// <summary>Further keys that submit records and follow the chain, but do not vote.</summary>
    public IReadOnlyList<PublicKey> GatewayKeys { get; init; } = [];
}

/// <summary>The members at one height, in the order of their names.</summary>
public sealed class ValidatorSet
{
    public const int MaxMembers = 100;
    public const int MaxGatewayKeys = 16;
    public const int MaxNameLength = 256;
    public const long MaxWeight = 1L << 53;

    /// <summary>Larger weights are scaled down to about this many turns in one rotation.</summary>
    private const int MaxTurns = 1024;

    private readonly Validator[] _members;
    private readonly Dictionary<PublicKey, int> _owners = [];
    private int[]? _rotation;

    /// <exception cref="ArgumentException">A limit is exceeded, or a name or key occurs twice.</exception>
    public ValidatorSet(IEnumerable<Validator> members)
    {
        _members = [.. members.OrderBy(member => member.Name, StringComparer.Ordinal)];
        Require(_members.Length is > 0 and <= MaxMembers, $"A cluster needs 1 to {MaxMembers} members.");
        for (var i = 0; i < _members.Length; i++)
        {
            var member = _members[i];
            Require(member.Name.Length is > 0 and <= MaxNameLength, $"The name of a member needs 1 to {MaxNameLength} characters.");
            Require(i == 0 || member.Name != _members[i - 1].Name, $"Member '{member.Name}' is listed twice.");
            Require(member.Weight is > 0 and <= MaxWeight, $"The weight of member '{member.Name}' must be between 1 and {MaxWeight}.");
            Require(member.GatewayKeys.Count <= MaxGatewayKeys, $"Member '{member.Name}' has more than {MaxGatewayKeys} gateway keys.");
            foreach (var key in member.GatewayKeys.Prepend(member.Key))
            {
                Require(_owners.TryAdd(key, i), $"A key of member '{member.Name}' is listed twice.");
            }

            TotalWeight += member.Weight;
        }

        Hash = Hash.Of(new ByteWriter().Item(this, Write).WrittenSpan);

        static void Require(bool condition, string message)
        {
            if (!condition)
            {
                throw new ArgumentException(message);
            }
        }
    }

    public IReadOnlyList<Validator> Members => _members;

    public long TotalWeight { get; }

    public Hash Hash { get; }

    /// <summary>The member that owns a voting key or a gateway key.</summary>
    public Validator? MemberOf(PublicKey key) => _owners.TryGetValue(key, out var index) ? _members[index] : null;

    /// <summary>The position of the member that votes with this key, or -1.</summary>
    public int IndexOf(PublicKey key) => _owners.TryGetValue(key, out var index) && _members[index].Key == key ? index : -1;

    /// <summary>Whether the weight exceeds two thirds. Any two quorums share an honest member.</summary>
    public bool IsQuorum(long weight) => weight * 3 > TotalWeight * 2;

    /// <summary>Whether the weight exceeds one third, which the faulty members cannot reach alone.</summary>
    public bool IncludesHonest(long weight) => weight * 3 > TotalWeight;

    /// <summary>
    /// First rounds go to the members in proportion to their weights. Later rounds go to each member in turn, so that f faulty members delay a
    /// height by at most f rounds. The result depends on no earlier height, so a snapshot needs no rotation state.
    /// </summary>
    public Validator Proposer(long height, int round)
    {
        var rotation = _rotation ??= Rotation();
        return _members[(rotation[(height - 1) % rotation.Length] + (long)round) % _members.Length];
    }

    /// <summary>How many more healthy members can fail, the heaviest first, while a quorum remains. Returns -1 if there is no quorum now.</summary>
    public int FaultTolerance(Func<Validator, bool> isHealthy)
    {
        var weights = _members.Where(isHealthy).Select(member => member.Weight).OrderDescending().ToArray();
        var (left, failed) = (weights.Sum(), 0);
        while (IsQuorum(left))
        {
            left -= weights[failed++];
        }

        return failed - 1;
    }

    public static void Write(ByteWriter writer, ValidatorSet it) =>
        writer.List(it._members, (to, member) => to.String(member.Name).Key(member.Key).VarInt(member.Weight).List(member.GatewayKeys, PublicKey.Write));

    public static ValidatorSet Read(ref ByteReader reader)
    {
        try
        {
            return new ValidatorSet(reader.List(
                MaxMembers, (ref each) => new Validator(each.String(), each.Key(), each.VarInt()) { GatewayKeys = each.List(MaxGatewayKeys, PublicKey.Read) }));
        }
        catch (ArgumentException error)
        {
            throw new FormatException(error.Message, error);
        }
    }

    /// <summary>Smooth weighted round robin: every member gains its share at each turn, and the one with the most credit pays for the turn.</summary>
    private int[] Rotation()
    {
        var divisor = (long)_members.Aggregate(BigInteger.Zero, (common, member) => BigInteger.GreatestCommonDivisor(common, member.Weight));
        var unit = Math.Max(divisor, TotalWeight / MaxTurns);
        var shares = Array.ConvertAll(_members, member => (int)((member.Weight + unit - 1) / unit));
        var (credits, turns) = (new int[shares.Length], new int[shares.Sum()]);
        for (var turn = 0; turn < turns.Length; turn++)
        {
            for (var i = 0; i < shares.Length; i++)
            {
                credits[i] += shares[i];
            }

            turns[turn] = Array.IndexOf(credits, credits.Max());
            credits[turns[turn]] -= turns.Length;
        }

        return turns;
    }
}
