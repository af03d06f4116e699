namespace Quorate.Core.StateMachine.Consortium;

/// <summary>A participant of a Byzantine cluster.</summary>
/// <param name="Name">Its stable identity: 1 to 64 ASCII letters, digits, <c>-</c>, <c>_</c> and <c>.</c>, beginning with a letter or digit.</param>
/// <param name="Weight">1 to <see cref="Roster.MaxWeight"/>.</param>
/// <param name="VotingKey">A public key of 32 bytes, in lower-case hexadecimal.</param>
/// <param name="GatewayKeys">Keys that submit records for the member and do not vote.</param>
public sealed record ConsortiumMember(string Name, string Organization, long Weight, string VotingKey, IReadOnlyList<string> GatewayKeys)
{
    public IEnumerable<string> Keys => GatewayKeys.Prepend(VotingKey);
}

/// <summary>The members at one log index. Immutable: a change of members creates a new instance.</summary>
public sealed class Roster
{
    public const int MaxMembers = 100;
    public const int MaxGatewayKeys = 15;
    public const long MaxWeight = 1_000_000_000;

    private const int MaxNameLength = 64;
    private const int MaxOrganizationLength = 128;
    private const int KeyLength = 64;

    // Looked up, never enumerated.
    private readonly Dictionary<string, ConsortiumMember> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ConsortiumMember> _byKey = new(StringComparer.Ordinal);

    public Roster(IEnumerable<ConsortiumMember> members)
    {
        Members = [.. members.OrderBy(member => member.Name, StringComparer.Ordinal)];
        foreach (var member in Members)
        {
            _byName[member.Name] = member;
            TotalWeight += member.Weight;
            foreach (var key in member.Keys)
            {
                _byKey[key] = member;
            }
        }
    }

    public static Roster Empty { get; } = new([]);

    /// <summary>Ordered by name.</summary>
    public IReadOnlyList<ConsortiumMember> Members { get; }

    public long TotalWeight { get; }

    /// <summary>The first field that is not valid; null if the members can form a cluster.</summary>
    public string? InvalidField =>
        Members.Count is 0 or > MaxMembers ? "members"
        : _byName.Count < Members.Count || !Members.All(member => IsName(member.Name)) ? "name"
        : Members.Any(member => member.Organization.Length is 0 or > MaxOrganizationLength || member.Organization.Any(char.IsControl)) ? "organization"
        : Members.Any(member => member.Weight is < 1 or > MaxWeight) ? "weight"
        : Members.Any(member => member.GatewayKeys.Count > MaxGatewayKeys || !member.GatewayKeys.All(IsKey)) ? "gatewayKeys"
        : !Members.All(member => IsKey(member.VotingKey)) || _byKey.Count < Members.Sum(member => member.Keys.Count()) ? "key"
        : null;

    public ConsortiumMember? Get(string name) => _byName.GetValueOrDefault(name);

    /// <summary>The member that has this voting key or gateway key.</summary>
    public ConsortiumMember? OwnerOf(string key) => _byKey.GetValueOrDefault(key);

    /// <param name="names">Distinct. A name that is not a member's has no weight.</param>
    public long WeightOf(IEnumerable<string> names) => names.Sum(name => Get(name)?.Weight ?? 0);

    /// <summary>Whether at least one of these members is honest.</summary>
    public bool ExceedsOneThird(IEnumerable<string> names) => 3 * WeightOf(names) > TotalWeight;

    public bool ExceedsTwoThirds(IEnumerable<string> names) => 3 * WeightOf(names) > 2 * TotalWeight;

    public static bool IsName(string name) => name.Length is > 0 and <= MaxNameLength && char.IsAsciiLetterOrDigit(name[0])
        && name.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.');

    /// <param name="member">Null removes the name.</param>
    internal Roster With(string name, ConsortiumMember? member) =>
        new(Members.Where(other => other.Name != name).Append(member).OfType<ConsortiumMember>());

    private static bool IsKey(string key) => key.Length == KeyLength && key.All(char.IsAsciiHexDigitLower);
}
