using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Formats;
using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Founding;

/// <summary>An initial member.</summary>
/// <param name="Key">The voting key, as a libp2p peer id.</param>
public sealed record GenesisMember(string Name, string Organization, string Key, long Weight = 1)
{
    /// <summary>The peer ids of further gateways, which submit and follow but do not vote.</summary>
    public IReadOnlyList<string> GatewayKeys { get; init; } = [];

    /// <summary>With proof of stake, the initial bond. It determines the weight.</summary>
    public long Stake { get; init; }

    /// <summary>With proof of stake, the initial balance of the member's account.</summary>
    public long Credit { get; init; }
}

/// <summary>Identifies the snapshot file in a backup.</summary>
public sealed record GenesisBackup(Hash Sha256, long Bytes);

/// <summary>What the initial members agree on before the first block. Every signature of the cluster covers its <see cref="Hash"/>.</summary>
public sealed class Genesis
{
    // A genesis file may omit these values, so changing one would change the identity of existing clusters.
    public const long DefaultQuotaBytes = 256 << 20;
    public const int FirstFormat = 7;
    public const long DefaultLeaseSlackMs = 1000;

    internal const string WeightFollowsStake = "must be omitted with proof of stake, where the stake determines the weight";

    private const string NeedsStake = "requires proof of stake. Add the object 'stake' to the genesis";
    private const long MinQuotaBytes = 64 << 10;
    private const long MaxQuotaBytes = 1L << 50;
    private const long MaxCreatedAtMs = 4_102_444_800_000;
    private const string NameRule = "must be 1 to 64 ASCII letters, digits, '-', '_' or '.', and begin with a letter or digit";

    /// <param name="createdAtMs">Milliseconds since 1970. The cluster's time begins there.</param>
    /// <param name="stake">Enables proof of stake.</param>
    /// <exception cref="FormatException">The message names the field as the file does.</exception>
    public Genesis(
        string name,
        long createdAtMs,
        IEnumerable<GenesisMember> members,
        IEnumerable<MemberPolicy>? policies = null,
        long quotaBytes = DefaultQuotaBytes,
        int format = FormatTable.Floor,
        long leaseSlackMs = DefaultLeaseSlackMs,
        StakePeriods? stake = null)
        : this(name, createdAtMs, members, policies, quotaBytes, format, leaseSlackMs, stake, backup: null)
    {
    }

    /// <param name="backup">The state with which the cluster begins; null for an empty one.</param>
    /// <exception cref="FormatException">The message names the field as the file does.</exception>
    public Genesis(
        string name, long createdAtMs, IEnumerable<GenesisMember> members, IEnumerable<MemberPolicy>? policies, long quotaBytes, int format, long leaseSlackMs,
        StakePeriods? stake, GenesisBackup? backup)
    {
        Require(Roster.IsName(name), "name", NameRule);
        RequireRange(createdAtMs, 0, MaxCreatedAtMs, "createdAtMs");
        RequireRange(quotaBytes, MinQuotaBytes, MaxQuotaBytes, "quotaBytes");
        RequireRange(leaseSlackMs, 100, 30_000, "leaseSlackMs");
        Require(format >= FirstFormat && format <= FormatTable.Newest, "format", $"must be at least {FirstFormat}. This release supports {FormatTable.Newest}");

        (Name, Backup) = (name, backup);
        Members = Sorted(Weighed([.. members], stake));
        var roster = new Roster(Members.Select(member => new ConsortiumMember(
            member.Name, member.Organization, member.Weight, HexOf(member.Key), [.. member.GatewayKeys.Select(HexOf)])));
        Validators = ValidatorsOf(roster);

        var state = new GenesisState(new string('0', ClusterId.Length), createdAtMs, roster.Members, [], quotaBytes, format, (short)leaseSlackMs);
        state = state with { Policies = Sorted([.. policies ?? []], roster, state) };
        var content = new ByteWriter()
            .Bytes("quorate/genesis/1"u8).String(name).VarInt(createdAtMs).VarInt(format).VarInt(quotaBytes).VarInt(leaseSlackMs)
            .Item(Validators, ValidatorSet.Write).List(Members, (to, member) => to.String(member.Organization))
            .List(state.Policies, (to, it) => to.String(it.Area).String(it.Prefix).List(it.Members, (each, member) => each.String(member)).VarInt(it.Required));
        if (stake is not null)
        {
            content.VarInt(stake.EvidenceMs).VarInt(stake.UnbondingMs).List(Members, (to, member) => to.VarInt(member.Stake).VarInt(member.Credit));
            state = state with { Stake = new StakeFound(stake, [.. Members.Select(member => new InitialStake(member.Name, member.Stake, member.Credit))]) };
        }

        if (backup is not null)
        {
            RequireRange(backup.Bytes, 1, MaxQuotaBytes, "backup.bytes");
            Require(state.Policies.Count == 0, "policies", "must be empty with 'backup', whose policies apply");
            Require(Members.All(member => member.Credit == 0), "credit", "must be 0 with 'backup', whose balances apply");
            content = new ByteWriter().Bytes("quorate/recovery/1"u8).Bytes(content.WrittenSpan).Hash(backup.Sha256).VarInt(backup.Bytes);
        }

        Hash = Hash.Of(content.WrittenSpan);
        State = state with { ClusterId = ClusterId.Value };
        Require(State.InvalidField is null, State.InvalidField!, "is not valid");

        static string HexOf(string key) => PeerIdText.KeyOf(key)!.Value.ToString();
    }

    public string Name { get; }

    /// <summary>Null unless the cluster continues from the backup of another.</summary>
    public GenesisBackup? Backup { get; }

    /// <summary>Ordered by name.</summary>
    public IReadOnlyList<GenesisMember> Members { get; }

    public ValidatorSet Validators { get; }

    /// <summary>What the first entries of the log contain.</summary>
    public GenesisState State { get; }

    /// <summary>The hash of the content. Formatting, order and omitted defaults do not change it.</summary>
    public Hash Hash { get; }

    /// <summary>The beginning of <see cref="Hash"/>.</summary>
    public ClusterId ClusterId => new(Hash.ToString()[..ClusterId.Length]);

    public long QuotaBytes => State.QuotaBytes;

    public int Format => State.Format;

    /// <summary>Null without proof of stake.</summary>
    public StakePeriods? Stake => State.Stake?.Periods;

    /// <exception cref="FormatException">The message names the field or the line.</exception>
    public static Genesis Parse(string json) => GenesisFile.Read(json);

    /// <summary>The members of the replicated state as consensus sees them.</summary>
    public static ValidatorSet ValidatorsOf(Roster roster)
    {
        return new(roster.Members.Select(it => new Validator(it.Name, KeyOf(it.VotingKey), it.Weight) { GatewayKeys = [.. it.GatewayKeys.Select(KeyOf)] }));

        static PublicKey KeyOf(string hex) => new(Convert.FromHexString(hex));
    }

    public string ToJson() => GenesisFile.Write(this);

    /// <summary>Validates the stake, and derives the weights from it.</summary>
    private static GenesisMember[] Weighed(GenesisMember[] members, StakePeriods? stake)
    {
        foreach (var (i, member) in members.Index())
        {
            Require(stake is not null || member is { Stake: 0, Credit: 0 }, $"members[{i}].{(member.Stake != 0 ? "stake" : "credit")}", NeedsStake);
            RequireRange(member.Stake, stake is null ? 0 : 1, StakeBond.MaxBonded, $"members[{i}].stake");
            RequireRange(member.Credit, 0, InitialStake.MaxCredit, $"members[{i}].credit");
        }

        if (stake is null || members.Length == 0)
        {
            return members;
        }

        RequireRange(stake.EvidenceMs, StakePeriods.MinMs, StakePeriods.MaxMs - 1, "stake.evidenceMs");
        Require(stake.UnbondingMs > stake.EvidenceMs, "stake.unbondingMs", $"must be longer than 'stake.evidenceMs' ({stake.EvidenceMs})");
        RequireRange(stake.UnbondingMs, stake.EvidenceMs + 1, StakePeriods.MaxMs, "stake.unbondingMs");
        var weights = StakeWeights.Of([.. members.Select(member => member.Stake)]);
        foreach (var (i, member) in members.Index())
        {
            Require(member.Weight == 1 || member.Weight == weights[i], $"members[{i}].weight", WeightFollowsStake);
        }

        return [.. members.Select((member, i) => member with { Weight = weights[i] })];
    }

    /// <summary>Validates before it sorts, so that errors have the positions of the file.</summary>
    private static GenesisMember[] Sorted(GenesisMember[] members)
    {
        Require(members.Length is > 0 and <= Roster.MaxMembers, "members", $"must list 1 to {Roster.MaxMembers} members");
        var (names, keys) = (new SortedSet<string>(StringComparer.Ordinal), new SortedSet<string>(StringComparer.Ordinal));
        foreach (var (i, member) in members.Index())
        {
            var at = $"members[{i}].";
            Require(Roster.IsName(member.Name), at + "name", NameRule);
            Require(names.Add(member.Name), at + "name", $"repeats '{member.Name}'");
            Require(
                member.Organization.Length is > 0 and <= 128 && !member.Organization.Any(char.IsControl), at + "organization",
                "must be 1 to 128 characters, without control characters");
            RequireRange(member.Weight, 1, Roster.MaxWeight, at + "weight");
            Require(member.GatewayKeys.Count <= Roster.MaxGatewayKeys, at + "gatewayKeys", $"must list at most {Roster.MaxGatewayKeys} keys");
            foreach (var (key, field) in member.GatewayKeys.Select((each, j) => (each, $"gatewayKeys[{j}]")).Prepend((member.Key, "key")))
            {
                Require(PeerIdText.KeyOf(key) is not null, at + field, "must be a peer id: 52 characters that begin with 12D3KooW");
                Require(keys.Add(Canonical(key)), at + field, "repeats an earlier key. Each process needs its own");
            }
        }

        var sorted = members.OrderBy(it => it.Name, StringComparer.Ordinal);
        return [.. sorted.Select(it => it with { Key = Canonical(it.Key), GatewayKeys = Sorted(it.GatewayKeys.Select(Canonical)) })];

        static string Canonical(string key) => PeerIdText.Of(PeerIdText.KeyOf(key)!.Value);
    }

    private static MemberPolicy[] Sorted(MemberPolicy[] policies, Roster roster, GenesisState state)
    {
        Require(policies.Length <= MemberPolicy.MaxCount, "policies", $"must list at most {MemberPolicy.MaxCount} policies");
        foreach (var (i, policy) in policies.Index())
        {
            var at = $"policies[{i}]";
            Require(policy.Members.All(name => roster.Get(name) is not null), at + ".members", "must list only the names of members");
            Require(policy.Members.Distinct().Count() == policy.Members.Count, at + ".members", "repeats a name");
            RequireRange(policy.Required, 1, policy.Members.Count == 0 ? roster.Members.Count : policy.Members.Count, at + ".required");
            Require(!policies.Take(i).Any(other => other.Area == policy.Area && other.Prefix == policy.Prefix), at, "repeats an earlier area and prefix");
            var invalid = (state with { Policies = [policy] }).InvalidField;
            Require(invalid is null, $"{at}.{invalid}", "is not valid");
        }

        var sorted = policies.OrderBy(it => it.Area, StringComparer.Ordinal).ThenBy(it => it.Prefix, StringComparer.Ordinal);
        return [.. sorted.Select(it => it with { Members = Sorted(it.Members) })];
    }

    private static string[] Sorted(IEnumerable<string> names) => [.. names.Order(StringComparer.Ordinal)];

    private static void RequireRange(long value, long min, long max, string field) =>
        Require(value >= min && value <= max, field, $"must be between {min} and {max}");

    private static void Require(bool condition, string field, string problem)
    {
        if (!condition)
        {
            throw new FormatException($"'{field}' {problem}.");
        }
    }
}
