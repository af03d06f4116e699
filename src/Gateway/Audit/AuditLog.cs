using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Quorate.Node.Storage;

namespace Quorate.Gateway.Audit;

/// <summary>
/// Entries as lines of JSON in the files of a directory, the oldest files going when they are too many. Behind each group of entries that was written together stands a
/// seal: the SHA-256 of the seal before and of all lines since. A file begins with the last seal of the file before, so that nothing can be changed or taken out unseen but
/// by whoever writes the whole chain anew. A chain does not show that its ends were cut off: a file beside the directory says where they are.
/// </summary>
/// <remarks>Not thread-safe but for reading.</remarks>
internal sealed partial class AuditLog : IDisposable
{
    private const int FileBytes = 4 << 20;
    private const string Pattern = "*.jsonl";
    private const byte LineBreak = (byte)'\n';

    private static readonly byte[] SealBegins = "{\"seal\":"u8.ToArray();

    private readonly string _directory;
    private readonly long _maxBytes;
    private readonly string _anchor;
    private readonly ArrayBufferWriter<byte> _lines = new();
    private FileStream? _file;

    /// <summary>The number of the oldest file that has to be there; 0: there was none yet.</summary>
    private long _first;

    /// <param name="maxBytes">What all files may take.</param>
    /// <exception cref="IOException">The newest file cannot be read.</exception>
    public AuditLog(string directory, long maxBytes)
    {
        (_directory, _maxBytes, _anchor) = (directory, maxBytes, directory + ".ends.json");
        DurableFile.CreateDirectory(directory);
        foreach (var newest in Files().AsEnumerable().Reverse())
        {
            var file = new FileStream(newest, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            if (FindEnd(file) is { } end)
            {
                // What a crash left behind the last seal is heard again from the nodes.
                file.SetLength(end);
                file.Seek(0, SeekOrigin.End);
                _file = file;
                break;
            }

            file.Dispose();
            File.Delete(newest);
        }

        var ends = Parse<Ends>(Read(_anchor));
        _first = ends?.First ?? Files().Select(FirstOf).FirstOrDefault();
        if (ends?.Last is { } last && last.Entry > Last.Entry)
        {
            // It goes on where it should end, in a new file, so that the gap stays to be seen.
            _file?.Dispose();
            (_file, Last) = (null, last);
        }
    }

    /// <summary>Where the log ends.</summary>
    public Seal Last { get; private set; } = new("", 0, new Dictionary<string, long>());

    /// <summary>Writes entries and their seal, all or nothing.</summary>
    /// <param name="positions">For each cluster, up to which index of its log everything is written.</param>
    /// <exception cref="IOException">The disk does not take them. They can be written later.</exception>
    public void Append(IReadOnlyList<AuditEntry> entries, IReadOnlyDictionary<string, long> positions)
    {
        // A file that has seals alone goes on: the next would get its name.
        if (_file is null || (_file.Length >= FileBytes && Last.Entry >= FirstOf(_file.Name)))
        {
            Begin(entries is [var first, ..] ? first.Id : Last.Entry + 1);
        }

        _lines.ResetWrittenCount();
        using var json = new Utf8JsonWriter(_lines, new JsonWriterOptions { Encoder = ContractJson.Options.Encoder, SkipValidation = true });
        foreach (var entry in entries)
        {
            WriteLine(json, entry, LineJson.Default.AuditEntry);
        }

        var seal = new Seal(HashOf(Last.Hash, _lines.WrittenSpan), entries is [.., var last] ? last.Id : Last.Entry, positions);
        WriteLine(json, seal, LineJson.Default.Seal);
        var end = _file!.Length;
        try
        {
            _file.Write(_lines.WrittenSpan);
        }
        catch (IOException)
        {
            _file.SetLength(end);
            _file.Seek(0, SeekOrigin.End);
            throw;
        }

        Last = seal;
    }

    /// <summary>Makes what is written durable, and notes for the next start where it begins and ends.</summary>
    /// <exception cref="IOException">The disk does not take it.</exception>
    public void Anchor()
    {
        _file?.Flush(flushToDisk: true);
        DurableFile.Replace(_anchor, JsonSerializer.SerializeToUtf8Bytes(new Ends(_first, Last), ContractJson.Options));
    }

    /// <summary>Entries with lower ids, newest first.</summary>
    /// <param name="from">Older ones are not wanted; some may come all the same.</param>
    /// <param name="texts">What occurs in the line of each entry that is wanted, as JSON writes it; the others need not be parsed.</param>
    public IEnumerable<AuditEntry> Before(long id, DateTimeOffset? from, IReadOnlyList<byte[]> texts)
    {
        foreach (var path in Files().AsEnumerable().Reverse().Where(path => FirstOf(path) < id && !(File.GetLastWriteTimeUtc(path) < from?.UtcDateTime)))
        {
            foreach (var line in Lines(path).AsEnumerable().Reverse())
            {
                if (texts.All(text => line.Span.IndexOf(text) >= 0) && Parse<AuditEntry>(line) is { Id: > 0 } entry && entry.Id < id)
                {
                    yield return entry;
                }
            }
        }
    }

    /// <summary>Reads everything, and follows the chain.</summary>
    public AuditVerification Verify()
    {
        var end = Last.Hash;
        var isEndSeen = end.Length == 0;
        var (files, entries, hash, from) = (Files(), 0L, default(string), default(DateTimeOffset?));
        foreach (var path in files)
        {
            var (bytes, number, group) = (Read(path), 0, 0);
            for (var start = 0; bytes.AsSpan(start).IndexOf(LineBreak) is var length and >= 0; start += length + 1)
            {
                number++;
                var line = bytes.AsMemory(start, length);
                if (!line.Span.StartsWith(SealBegins))
                {
                    from ??= Parse<AuditEntry>(line)?.At;
                    entries++;
                    continue;
                }

                var seal = Parse<Seal>(line)?.Hash;
                var expected = start == 0 ? hash ?? seal : HashOf(hash ?? "", bytes.AsSpan(group, start - group));
                if (seal is null || seal != expected)
                {
                    return new AuditVerification(entries, from, start == 0
                        ? $"{Path.GetFileName(path)} does not go on where the file before it ends: one between them is missing, or either was changed."
                        : $"{Path.GetFileName(path)} was changed before line {number}.");
                }

                (hash, group) = (seal, start + length + 1);
                isEndSeen |= seal == end;
            }

            if (group < bytes.Length && path != files[^1])
            {
                return new AuditVerification(entries, from, $"{Path.GetFileName(path)} has lines behind its end.");
            }
        }

        return new AuditVerification(entries, from,
            !isEndSeen ? $"The newest entries of '{Path.GetFileName(_directory)}' are missing."
            : files is [var oldest, ..] && FirstOf(oldest) > Volatile.Read(ref _first) ? $"What came before {Path.GetFileName(oldest)} is missing."
            : null);
    }

    public void Dispose() => _file?.Dispose();

    private void WriteLine<T>(Utf8JsonWriter json, T line, JsonTypeInfo<T> type)
    {
        JsonSerializer.Serialize(json, line, type);
        json.Reset();
        _lines.Write([LineBreak]);
    }

    private void Begin(long id)
    {
        _file?.Flush(flushToDisk: true);
        _first = _first == 0 ? id : _first;
        var path = Path.Combine(_directory, $"{id:D19}.jsonl");
        var file = new FileStream(path, FileMode.Create, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        try
        {
            file.Write([.. JsonSerializer.SerializeToUtf8Bytes(Last, ContractJson.Options), LineBreak]);
        }
        catch (IOException)
        {
            file.Dispose();
            File.Delete(path);
            throw;
        }

        _file?.Dispose();
        _file = file;
        var most = _maxBytes - FileBytes;
        var files = Files();
        var old = files.AsEnumerable().Reverse().Skip(1).SkipWhile(kept => (most -= new FileInfo(kept).Length) >= 0).ToList();
        if (old.Count > 0)
        {
            Volatile.Write(ref _first, FirstOf(files[old.Count]));
            Anchor();
            old.ForEach(File.Delete);
        }
    }

    /// <returns>Where the last seal ends; null when there is none.</returns>
    private long? FindEnd(FileStream file)
    {
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        for (var end = bytes.AsSpan().LastIndexOf(LineBreak); end >= 0;)
        {
            var start = bytes.AsSpan(0, end).LastIndexOf(LineBreak) + 1;
            if (bytes.AsSpan(start, end - start).StartsWith(SealBegins) && Parse<Seal>(bytes.AsMemory(start, end - start)) is { } seal)
            {
                Last = seal;
                return end + 1;
            }

            end = start - 1;
        }

        return null;
    }

    private List<string> Files() => !Directory.Exists(_directory) ? [] : [.. Directory.EnumerateFiles(_directory, Pattern).Order(StringComparer.Ordinal)];

    private static long FirstOf(string path) => long.TryParse(Path.GetFileNameWithoutExtension(path), NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : 0;

    private static List<ReadOnlyMemory<byte>> Lines(string path)
    {
        var (bytes, lines) = (Read(path), new List<ReadOnlyMemory<byte>>());
        for (var start = 0; bytes.AsSpan(start).IndexOf(LineBreak) is var length and >= 0; start += length + 1)
        {
            lines.Add(bytes.AsMemory(start, length));
        }

        return lines;
    }

    /// <returns>Nothing when the file has just gone.</returns>
    private static byte[] Read(string path)
    {
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var bytes = new byte[file.Length];
            return bytes[..file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)];
        }
        catch (FileNotFoundException)
        {
            return [];
        }
    }

    private static T? Parse<T>(ReadOnlyMemory<byte> line)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize<T>(line.Span, ContractJson.Options);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string HashOf(string before, ReadOnlySpan<byte> lines)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.ASCII.GetBytes(before));
        hash.AppendData(lines);
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    /// <summary>Generated writers: there is a line for every write of the cluster.</summary>
    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(AuditEntry))]
    [JsonSerializable(typeof(Seal))]
    private sealed partial class LineJson : JsonSerializerContext;

    private sealed record Ends(long First, Seal? Last);

    /// <param name="Hash">Of the seal before, in hexadecimal, and of all lines since.</param>
    /// <param name="Entry">The id of the last entry.</param>
    /// <param name="Positions">For each cluster, up to which index of its log everything is written.</param>
    public sealed record Seal([property: JsonPropertyName("seal")] string Hash, long Entry, IReadOnlyDictionary<string, long> Positions);
}
