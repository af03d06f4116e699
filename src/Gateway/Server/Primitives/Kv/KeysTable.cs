using Quorate.Core.StateMachine.Kv;

namespace Quorate.Server.Primitives.Kv;

/// <summary>The list of keys.</summary>
internal sealed class KeysTable : ITable<KvHandle>
{
    public static string Name => "key";

    public static IReadOnlyDictionary<string, Func<KvHandle, long?>> Figures { get; } = new Dictionary<string, Func<KvHandle, long?>>
    {
        ["size"] = item => item.ValueLength,
        ["revision"] = item => item.Revision,
        ["modifiedAt"] = item => item.ModifiedAt.UnixMs,
        ["expiresAt"] = item => item.ExpiresAt?.Ms,
    };

    public static string NameOf(KvHandle item) => item.Key;

    public static IEnumerable<string?> TextsOf(KvHandle item) => [item.Key];
}
