using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Quorate.Gateway.Backends.Adapters;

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
    private readonly long _began = RealTime.Clock.GetTimestamp();
    private int _scanned;

    public long Bytes { get; private set; }

    /// <summary>The filters other than <see cref="Text"/>, the types and the encoding.</summary>
    public TailOptions Options { get; init; } = new();

    public bool IsSearch => Text is not null || HasRecordFilter;

    public bool WantsNewest => Position is null && From is null && !IsSearch;

    public bool IsFull => _found.Count >= Limit || _scanned >= MaxScanned || Bytes >= MaxBytes;

    public bool IsDone => IsFull || RealTime.Clock.GetElapsedTime(_began) > Budget.Patience * 2;

    /// <summary>Tells that the filters could not look inside some records.</summary>
    public IEnumerable<SystemGap> Undecoded => Filter.Gaps;

    private bool HasRecordFilter => Options is not { Key: null, Header: null, Field: null, Value: null };

    private RecordFilter Filter => field ??= new(Options with { Text = Text });

    /// <summary>Counts an entry, and keeps it if it matches the filters.</summary>
    /// <param name="bytes">Of the whole value, where this is its beginning.</param>
    /// <param name="record">The complete Kafka record, or the stream entry as a tail delivers it.</param>
    public void Add(
        string position, ReadOnlySpan<byte> value, DateTimeOffset? at = null, string? key = null, IReadOnlyDictionary<string, string>? headers = null,
        long? bytes = null, bool isTombstone = false, RawRecord? record = null, DecodedRecord decoded = default)
    {
        if (record is not null)
        {
            decoded = Filter.Types.Decode(record, decoded);
        }

        (_scanned, Bytes) = (_scanned + 1, Bytes + value.Length + decoded.Bytes);
        if (IsSearch && !Matches(value, key, record, decoded))
        {
            return;
        }

        var (shown, encoding) = isTombstone ? Decode("null"u8) : Decode(value[..Math.Min(value.Length, ShownBytes)], Options.Encoding);
        _found.Add(new SystemEntry(position, at, key, shown, encoding, bytes ?? value.Length, headers)
        {
            IsTombstone = isTombstone,
            KeyBase64 = record is { Id: null, Key: { } raw }
                && (raw.Length > Names.MaxBytes || !RecordFormat.IsText(raw))
                ? Convert.ToBase64String(raw, 0, Math.Min(raw.Length, ShownBytes)) : null,
            RawHeaders = record is { Id: null, Headers: [_, ..] }
                ? RecordFormat.ViewOf(record with { Key = null, Value = null }).RawHeaders : null,
            DecodedKey = decoded.Key,
            DecodedValue = decoded.Value,
        });
    }

    public SystemEntries Result(string kind, string? next = null, long? length = null) => new(kind, _found, _scanned, next, length);

    public RefusedRequestException NotHere() => new(new ProblemResult(ApiProblems.NotFound, $"No {What} were found for '{Target}' in this system."));

    public InvalidArgumentException WrongPosition(string form) => new("position", $"'position' must be {form}, but is '{Position}'.");

    public static (JsonElement Value, string Encoding) Decode(ReadOnlySpan<byte> value, string? wanted = null)
    {
        // A text that was cut may end within a character.
        var text = new char[value.Length];
        if (wanted == RecordEncodings.Base64 || value.Contains((byte)0)
            || Utf8.ToUtf16(value, text, out _, out var length, replaceInvalidSequences: false, isFinalBlock: value.Length < ShownBytes)
                == OperationStatus.InvalidData)
        {
            return (ApiJson.ElementOf(Convert.ToBase64String(value)), "base64");
        }

        try
        {
            // Written once here: half of a surrogate pair is parsed, but cannot be written.
            return wanted == RecordEncodings.Text ? (ApiJson.ElementOf(new string(text, 0, length)), "text")
                : (ApiJson.ElementOf(JsonElement.Parse(value, Shallow)), "json");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return (ApiJson.ElementOf(new string(text, 0, length)), "text");
        }
    }

    /// <summary>A page shows a stream entry as an object of its fields, so that form matches too.</summary>
    private bool Matches(ReadOnlySpan<byte> value, string? key, RawRecord? record, DecodedRecord decoded)
    {
        if (record is not null && Filter.Matches(record, decoded))
        {
            return true;
        }

        return record is not { Id: null }
            && Filter.Matches(new(0, key is null ? null : Encoding.UTF8.GetBytes(key), value.ToArray(), []));
    }
}
