using System.Security.Cryptography;
using System.Text;

namespace Quorate.Core.StateMachine.Documents.Versions;

/// <summary>
/// The name under which a region writes versions and counts them in vector clocks. It is the region's own name until
/// the region is restored, and then <c>eu~1a2b3c4d</c>. A restored region no longer knows which numbers it has used, so
/// under its old name a new version could seem to have seen a lost one.
/// </summary>
public static class WriterId
{
    private const char Separator = '~';
    private const int HashBytes = 4;
    private const int SuffixLength = 1 + (2 * HashBytes);

    public static string RegionOf(string writer)
    {
        var at = writer.Length - SuffixLength;
        var hasSuffix = at > 0 && writer[at] == Separator && !writer.AsSpan(at + 1).ContainsAnyExcept("0123456789abcdef");
        return hasSuffix ? writer[..at] : writer;
    }

    /// <param name="seed">Differs between any two restores of the region.</param>
    internal static string New(string region, string seed)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(seed)).AsSpan(0, HashBytes);
        return $"{region}{Separator}{Convert.ToHexStringLower(hash)}";
    }
}
