using System.Security.Cryptography;
using Quorate.Core.StateMachine.Blobs.Manifests;

namespace Quorate.Server.Replication.Blobs;

/// <summary>A checksum that a caller sent.</summary>
/// <param name="Hex">The expected hash, in lowercase.</param>
internal sealed record Checksum(string Header, HashAlgorithmName Algorithm, string Hex)
{
    /// <summary>RFC 3230. RFC 9530 replaces it with <c>Repr-Digest</c>.</summary>
    public const string LegacyDigest = "Digest";

    /// <summary>RFC 1864.</summary>
    public const string ContentMd5 = "Content-MD5";

    /// <summary>The headers that describe the whole blob.</summary>
    public static readonly string[] OfWhole = [Headers.ContentSha256, Headers.ReprDigest, LegacyDigest];

    /// <summary>The headers that describe the body of their request.</summary>
    public static readonly string[] OfRequest = [Headers.ContentDigest, ContentMd5];

    private static readonly Dictionary<string, (HashAlgorithmName Name, int Bytes)> Algorithms = new(
        StringComparer.OrdinalIgnoreCase)
    {
        ["sha-256"] = (HashAlgorithmName.SHA256, 32),
        ["sha-512"] = (HashAlgorithmName.SHA512, 64),
        ["sha"] = (HashAlgorithmName.SHA1, 20),
        ["md5"] = (HashAlgorithmName.MD5, 16),
    };

    /// <summary>A digest as a field of RFC 9530 has it.</summary>
    public static string Field(Digest digest) => $"sha-256=:{Convert.ToBase64String(digest.ToArray())}:";

    /// <exception cref="InvalidArgumentException">
    /// The header has no checksum that can be verified. The field is its name.
    /// </exception>
    public static IReadOnlyList<Checksum> Parse(string header, string value)
    {
        if (header == Headers.ContentSha256)
        {
            return Digest.TryParse(value, out var digest)
                ? [new Checksum(header, HashAlgorithmName.SHA256, digest.ToString())]
                : throw new InvalidArgumentException(header, $"{header} must have 64 hexadecimal digits.");
        }

        var checksums = new List<Checksum>();
        var members = header == ContentMd5 ? [$"md5={value}"] : value.Split(',', StringSplitOptions.TrimEntries);
        foreach (var member in members)
        {
            if (ParseMember(header, member) is { } checksum)
            {
                checksums.Add(checksum);
            }
            else if (member.StartsWith("sha-256=", StringComparison.OrdinalIgnoreCase) || member.StartsWith("sha-512=", StringComparison.OrdinalIgnoreCase))
            {
                throw Invalid(header);
            }
        }

        // RFC 9530 lets a sender offer further algorithms beside one that the recipient supports.
        return checksums.Count > 0 ? checksums : throw Invalid(header);
    }

    private static Checksum? ParseMember(string header, string member)
    {
        if (member.Split('=', 2) is not [var name, var value] || !Algorithms.TryGetValue(name, out var algorithm))
        {
            return null;
        }

        var isStructured = header is Headers.ReprDigest or Headers.ContentDigest;
        if (isStructured && value is not [':', .., ':'])
        {
            return null;
        }

        var bytes = new byte[algorithm.Bytes];
        var isValid = Convert.TryFromBase64String(value.Trim(':'), bytes, out var written) && written == bytes.Length;
        return isValid ? new Checksum(header, algorithm.Name, Convert.ToHexStringLower(bytes)) : null;
    }

    private static InvalidArgumentException Invalid(string header) => header switch
    {
        ContentMd5 => new(header, $"{header} must be the base64 of 16 bytes."),
        LegacyDigest =>
            new(header, $"{header} must have the form 'sha-256=base64'. The algorithms are sha-256, sha-512, sha and md5."),
        _ => new(header, $"{header} must have the form 'sha-256=:base64:' (RFC 9530). The algorithms are sha-256, sha-512, sha and md5."),
    };
}

/// <summary>Hashes content with SHA-256, and with the algorithms of the checksums that it must match.</summary>
internal sealed class ContentHashes(IReadOnlyList<Checksum> expected) : IDisposable
{
    private readonly Dictionary<HashAlgorithmName, IncrementalHash> _hashes = expected
        .Select(checksum => checksum.Algorithm)
        .Append(HashAlgorithmName.SHA256)
        .Distinct()
        .ToDictionary(algorithm => algorithm, IncrementalHash.CreateHash);

    public Digest Sha256 => Digest.Read(_hashes[HashAlgorithmName.SHA256].GetCurrentHash());

    public void Append(ReadOnlySpan<byte> content)
    {
        foreach (var hash in _hashes.Values)
        {
            hash.AppendData(content);
        }
    }

    /// <returns>The first checksum that the content does not match, with the actual hash; null if all match.</returns>
    public (Checksum Expected, string Actual)? Mismatch()
    {
        foreach (var checksum in expected)
        {
            var actual = Convert.ToHexStringLower(_hashes[checksum.Algorithm].GetCurrentHash());
            if (actual != checksum.Hex)
            {
                return (checksum, actual);
            }
        }

        return null;
    }

    public void Dispose()
    {
        foreach (var hash in _hashes.Values)
        {
            hash.Dispose();
        }
    }
}
