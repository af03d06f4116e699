namespace Quorate.Contracts;

public static partial class Routes
{
    public const string KvPreflight = Api + "/kv:preflight";
}

/// <param name="Keys">Up to 1,000 different keys, in the order in which they would be written.</param>
/// <param name="GrowthBytes">To continue a longer series, this member of the previous response.</param>
/// <param name="Charges">To continue a longer series, this member of the previous response.</param>
/// <example>{ "keys": [{ "key": "shop/limit", "size": 120 }] }</example>
public sealed record KeyPreflightRequest(IReadOnlyList<PlannedKey> Keys, long? GrowthBytes = null, IReadOnlyDictionary<string, long>? Charges = null);

/// <param name="Size">The size of the value in bytes of JSON.</param>
public sealed record PlannedKey(string Key, int Size);

/// <param name="Obstacles">The puts that would be rejected.</param>
/// <param name="MaxPayloadBytes">The largest request body that can write keys.</param>
/// <param name="GrowthBytes">What the other puts of the series would add to the replicated state.</param>
/// <param name="Charges">What meters would charge for them, by ledger account.</param>
public sealed record KeyPreflightResponse(
    IReadOnlyList<KeyObstacle> Obstacles, int MaxPayloadBytes, long GrowthBytes, IReadOnlyDictionary<string, long> Charges);

/// <param name="Code">One of <see cref="ErrorCodes"/>.</param>
public sealed record KeyObstacle(string Key, string Code, string Detail);
