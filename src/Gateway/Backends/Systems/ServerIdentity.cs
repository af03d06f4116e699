using System.Security.Cryptography;
using System.Text;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>
/// Tells an edited system from another one with the same name. An identity is a list of short hashes.
/// </summary>
internal static class ServerIdentity
{
    private const int MaxIds = 5;

    /// <param name="ids">As in <see cref="Reading.ServerIds"/>.</param>
    /// <returns>Null if there are none.</returns>
    public static string? Of(IReadOnlyList<string> ids) =>
        ids.Count == 0 ? null : string.Join(' ', ids.Take(MaxIds).Select(HashOf));

    /// <summary>A system that cannot be identified counts as the same.</summary>
    public static bool AreDifferent(string? one, string? other) =>
        one is not null && other is not null && !one.Split(' ').Intersect(other.Split(' ')).Any();

    private static string HashOf(string id) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)), 0, 4);
}
