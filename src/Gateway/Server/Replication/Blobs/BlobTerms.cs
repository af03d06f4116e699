using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Locks;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Replication.Blobs;

/// <summary>The checksums, conditions and fence of a request. An upload collects those of all its parts.</summary>
internal sealed class BlobTerms
{
    public static readonly string[] ConditionHeaders = [HeaderNames.IfMatch, HeaderNames.IfNoneMatch];

    public static readonly ParameterDoc IfMatchDoc = new(
        HeaderNames.IfMatch, ParameterLocation.Header,
        "The SHA-256 that the stored blob must have, as in its ETag. `*`: the blob must exist.");

    public static readonly ParameterDoc IfNoneMatchDoc = new(
        HeaderNames.IfNoneMatch, ParameterLocation.Header,
        "A SHA-256 that the stored blob must not have. `*`: the blob must not exist.");

    public static readonly BlobTerms None = new([]);

    private const string Separator = ": ";
    private const int MaxValueLength = 2048;

    /// <exception cref="InvalidArgumentException">A header is not valid. The field is its name.</exception>
    private BlobTerms(IEnumerable<string> lines)
    {
        Lines = [.. lines.Distinct(StringComparer.Ordinal)];
        foreach (var line in Lines)
        {
            var parts = line.Split(Separator, 2);
            if (ConditionHeaders.Contains(parts[0]))
            {
                Conditions.Add(ParseCondition(parts[0], parts[1]));
            }
            else if (parts[0] == Headers.Fencing)
            {
                Fences.Add(FencingHeader.Parse(parts[1]));
            }
            else
            {
                Checksums.AddRange(Checksum.Parse(parts[0], parts[1]));
            }
        }
    }

    /// <summary>The headers, as an upload stores them.</summary>
    public IReadOnlyList<string> Lines { get; }

    public List<Checksum> Checksums { get; } = [];

    public List<BlobCondition> Conditions { get; } = [];

    public List<Fence> Fences { get; } = [];

    /// <exception cref="InvalidArgumentException">A header is not valid. The field is its name.</exception>
    public static BlobTerms Read(IHeaderDictionary headers, params IEnumerable<string> names)
    {
        var lines = new List<string>();
        foreach (var name in names)
        {
            var value = headers[name].ToString();
            if (value.Length > MaxValueLength)
            {
                throw new InvalidArgumentException(name, $"{name} must have at most {MaxValueLength} characters.");
            }

            // An empty condition is an error, because ignoring it would make the write unconditional.
            if (value.Length > 0 || (ConditionHeaders.Contains(name) && headers.ContainsKey(name)))
            {
                lines.Add(name + Separator + value);
            }
        }

        return new BlobTerms(lines);
    }

    /// <summary>The terms that earlier parts have stored.</summary>
    public static BlobTerms Of(BlobUpload upload) => new(upload.Headers);

    public BlobTerms With(BlobUpload? upload) => upload is null ? this : new BlobTerms(upload.Headers.Concat(Lines));

    public BlobTerms With(Fence fence) =>
        new([.. Lines, $"{Headers.Fencing}{Separator}{Uri.EscapeDataString(fence.Lock)}:{fence.Token}"]);

    private static BlobCondition ParseCondition(string header, string value)
    {
        var mustMatch = header == HeaderNames.IfMatch;
        if (value == "*")
        {
            return new BlobCondition(mustMatch, []);
        }

        var digests = new List<Digest>();
        foreach (var tag in value.Split(',', StringSplitOptions.TrimEntries))
        {
            if (!Digest.TryParse(Precondition.Unquote(tag), out var digest))
            {
                throw new InvalidArgumentException(
                    header, $"{header} must be * or a blob's ETag, which is a SHA-256 of 64 hexadecimal digits.");
            }

            digests.Add(digest);
        }

        return new BlobCondition(mustMatch, digests);
    }
}
