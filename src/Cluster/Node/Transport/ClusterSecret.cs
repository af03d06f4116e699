using System.Security.Cryptography;
using System.Text;
using Quorate.Core.Codec;
using Quorate.Node.Storage;

namespace Quorate.Node.Transport;

/// <summary>
/// What nodes and gateways of a cluster, or the regions, prove to each other that they know. While one secret takes the place of another there are two, and whoever knows one of them is
/// let in: the new one is added to every file, then the old one is removed from every file, and no process is started again.
/// </summary>
public sealed class ClusterSecret
{
    /// <summary>Characters.</summary>
    public const int Shortest = 8;

    private const int Most = 4;

    private readonly CachedFiles<byte[][]>? _file;
    private readonly byte[][] _keys;

    private ClusterSecret(byte[][] keys, CachedFiles<byte[][]>? file) => (_keys, _file) = (keys, file);

    /// <summary>Why the file is not what is in use; null when it is.</summary>
    public string? Problem => _file?.Problem;

    private byte[][] Keys => _file?.Current ?? _keys;

    public static implicit operator ClusterSecret?(string? secret) => secret is null ? null : new ClusterSecret([Encoding.UTF8.GetBytes(secret)], null);

    /// <summary>The lines of a text.</summary>
    /// <exception cref="FormatException">It has no secret, one that is too short, or too many.</exception>
    public static ClusterSecret Of(string text) => new(Parse(text), null);

    /// <summary>The lines of a file, which is read again when it changes.</summary>
    /// <exception cref="FormatException">It has no secret, one that is too short, or too many.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Likewise.</exception>
    public static ClusterSecret FromFile(string path)
    {
        return new ClusterSecret([], new CachedFiles<byte[][]>([path], texts => Parse(texts[0])));
    }

    /// <summary>A key of 32 bytes from each secret, for something other than proofs.</summary>
    /// <param name="purpose">Other purposes get other keys.</param>
    public IReadOnlyList<byte[]> DeriveKeys(string purpose) => [.. Keys.Select(key => HKDF.DeriveKey(HashAlgorithmName.SHA256, key, 32, info: Encoding.UTF8.GetBytes(purpose)))];

    /// <summary>Proofs that this side knows each of its secrets.</summary>
    /// <param name="said">What the proof is about.</param>
    internal IReadOnlyList<byte[]> Prove(ReadOnlyMemory<byte> said) => [.. Keys.Select(key => HMACSHA256.HashData(key, said.Span))];

    /// <summary>The secret that one of the proofs is made with; null when this side knows none of them.</summary>
    internal byte[]? Match(IReadOnlyList<byte[]> proofs, ReadOnlyMemory<byte> said) =>
        Keys.FirstOrDefault(key => HMACSHA256.HashData(key, said.Span) is var own && proofs.Any(proof => CryptographicOperations.FixedTimeEquals(proof, own)));

    private static byte[][] Parse(string text)
    {
        var secrets = SecretText.SecretLines(text);

        // A line with encoding residue counts both ways: earlier versions use it as it is, and a peer's copy may be saved without the residue.
        var cleaned = secrets.Select(SecretText.WithoutResidue).Where(secret => secret.Length >= Shortest).Except(secrets);
        return secrets.Length is 0 or > Most ? throw new FormatException($"there must be 1 to {Most} secrets")
            : secrets.Any(secret => secret.Length < Shortest) ? throw new FormatException($"a secret must have at least {Shortest} characters")
            : [.. secrets.Concat(cleaned).Select(Encoding.UTF8.GetBytes)];
    }
}
