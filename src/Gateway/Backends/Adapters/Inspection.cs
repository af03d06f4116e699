using System.Buffers;
using System.Diagnostics;
using System.Text;
using System.Text.Unicode;

namespace Quorate.Gateway.Adapters;

/// <summary>One look into a system: what is asked, what was found so far, and whether it has cost enough.</summary>
/// <param name="Position">Where to begin; without it and <paramref name="From"/>, at the newest messages, or for a text at the oldest.</param>
internal sealed record Inspection(string What, string Target, string? Position, DateTimeOffset? From, string? Text, int Limit)
{
    public const string Messages = "messages";
    public const string Keys = "keys";
    public const string SlowLog = "slowlog";
    public const string Clients = "clients";

    public const int ShownBytes = 16 << 10;
    public const int MaxBytes = 4 << 20;
    public const int MaxScanned = 5000;

    /// <summary>A value must fit into the answer around it.</summary>
    private static readonly JsonDocumentOptions Shallow = new() { MaxDepth = 32 };

    private readonly List<SystemEntry> _found = [];
    private readonly long _began = Stopwatch.GetTimestamp();
    private int _scanned;

    public long Bytes { get; private set; }

    public bool WantsNewest => Position is null && From is null && Text is null;

    public bool IsFull => _found.Count >= Limit || _scanned >= MaxScanned || Bytes >= MaxBytes;

    public bool IsDone => IsFull || Stopwatch.GetElapsedTime(_began) > Budget.Patience * 2;

    /// <summary>Counts an entry, and keeps it if it has the text.</summary>
    /// <param name="bytes">Of the whole value, where this is its beginning.</param>
    public void Add(
        string position, ReadOnlySpan<byte> value, DateTimeOffset? at = null, string? key = null, IReadOnlyDictionary<string, string>? headers = null,
        long? bytes = null, bool isTombstone = false)
    {
        (_scanned, Bytes) = (_scanned + 1, Bytes + value.Length);
        if (Text is null || $"{key}\n{Encoding.UTF8.GetString(value)}\n{string.Join('\n', headers?.Values ?? [])}".Contains(Text, StringComparison.OrdinalIgnoreCase))
        {
            var (decoded, encoding) = Decode(isTombstone ? "null"u8 : value[..Math.Min(value.Length, ShownBytes)]);
            _found.Add(new SystemEntry(position, at, key, decoded, encoding, bytes ?? value.Length, headers) { IsTombstone = isTombstone });
        }
    }

    public SystemEntries Result(string kind, string? next = null, long? length = null) => new(kind, _found, _scanned, next, length);

    public RefusedRequestException NotHere() => new(new ProblemResult(ApiProblems.NotFound, $"No {What} were found for '{Target}' in this system."));

    public InvalidArgumentException WrongPosition(string form) => new("position", $"'position' must be {form}, but is '{Position}'.");

    public static (JsonElement Value, string Encoding) Decode(ReadOnlySpan<byte> value)
    {
        // A text that was cut may end within a character.
        var text = new char[value.Length];
        if (value.Contains((byte)0) || Utf8.ToUtf16(value, text, out _, out var length, replaceInvalidSequences: false, isFinalBlock: value.Length < ShownBytes) == OperationStatus.InvalidData)
        {
            return (JsonSerializer.SerializeToElement(Convert.ToBase64String(value)), "base64");
        }

        try
        {
            // Written once here: half of a surrogate pair is parsed, but cannot be written.
            return (JsonSerializer.SerializeToElement(JsonElement.Parse(value, Shallow)), "json");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return (JsonSerializer.SerializeToElement(new string(text, 0, length)), "text");
        }
    }
}
