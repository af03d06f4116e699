using Quorate.Core.StateMachine.Kv;

namespace Quorate.Gateway.Kv;

/// <summary>The list of keys.</summary>
internal sealed class KeysTable : ITable<KvItem>
{
    public static string Name => "key";

    public static IReadOnlyDictionary<string, Func<KvItem, long?>> Figures { get; } = new Dictionary<string, Func<KvItem, long?>>
    {
        ["size"] = item => item.Value.Length,
        ["revision"] = item => item.Revision,
        ["modifiedAt"] = item => item.ModifiedAt.UnixMs,
        ["expiresAt"] = item => item.ExpiresAt?.Ms,
    };

    public static string NameOf(KvItem item) => item.Key;

    public static IEnumerable<string?> TextsOf(KvItem item) => [item.Key];
}
