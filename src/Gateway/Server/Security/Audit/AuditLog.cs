using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Records;

namespace Quorate.Server.Security.Audit;

/// <summary>
/// <see cref="AuditLines"/> in the files of a directory, the oldest files going when they are too many. Behind each group of entries that was written together stands a
/// seal: the SHA-256 of the seal before and of all lines since. A file begins with the last seal of the file before, so that nothing can be changed or taken out unseen but
/// by whoever writes the whole chain anew. A chain does not show that its ends were cut off: a file beside the directory says where they are.
/// </summary>
/// <remarks>Not thread-safe but for reading.</remarks>
internal sealed class AuditLog : IDisposable
{
    private const int FileBytes = 4 << 20;
    private const string Pattern = "*.jsonl";
    private const byte LineBreak = AuditLines.LineBreak;

    private static readonly byte[] SealBegins = "{\"seal\":"u8.ToArray();

    private readonly string _directory;
    private readonly long _maxBytes;
    private readonly string _anchor;

    /// <summary>The files with corrupt lines, each with its length when its gaps were found.</summary>
    private readonly ConcurrentDictionary<string, (int Length, ListGaps Gaps)> _corrupt = [];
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
            var file = Disk.Open(newest, FileMode.Open, FileAccess.ReadWrite, bufferSize: 0);
            if (FindEnd(file) is { } end)
            {
                // What a crash left behind the last seal is heard again from the nodes.
                file.SetLength(end);
                file.Seek(0, SeekOrigin.End);
                _file = file;
                break;
            }

            file.Dispose();
            Disk.Delete(newest);
        }

        var ends = AuditLines.Parse<Ends>(Read(_anchor));
        _first = ends?.First ?? Files().Select(FirstOf).FirstOrDefault();
        if (ends?.Last is { } last && last.Entry > Last.Entry)
        {
            // It goes on where it should end, in a new file, so that the gap stays to be seen.
            _file?.Dispose();
            (_file, Last) = (null, last);
        }
    }

    /// <summary>Raised once for each file in which a read has skipped a corrupt line, with that line's number.</summary>
    public event Action<string, int>? FoundCorrupt;

    /// <summary>Where the log ends.</summary>
    public Seal Last { get; private set; } = new("", 0, new Dictionary<string, long>());

    /// <summary>Writes entries and their seal, all or nothing.</summary>
    /// <param name="positions">For each cluster, up to which index of its log everything is written.</param>
    /// <exception cref="IOException">The disk does not take them. They can be written later.</exception>
    public void Append(AuditLines entries, IReadOnlyDictionary<string, long> positions)
    {
        // A file that has seals alone goes on: the next would get its name.
        if (_file is null || (_file.Length >= FileBytes && Last.Entry >= FirstOf(_file.Name)))
        {
            Begin(entries.Ids?.First ?? Last.Entry + 1);
        }

        var seal = new Seal(HashOf(Last.Hash, entries.Bytes), entries.Ids?.Last ?? Last.Entry, positions);
        var end = _file!.Length;
        try
        {
            _file.Write(entries.Bytes);
            _file.Write(LineOf(seal));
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
        Sync();
        DurableFile.Replace(_anchor, JsonSerializer.SerializeToUtf8Bytes(new Ends(_first, Last), ContractJson.Options));
    }

    /// <summary>Entries with lower ids, newest first.</summary>
    /// <param name="from">Older ones are not wanted; some may come all the same.</param>
    /// <param name="texts">As in <see cref="AuditLines.Read"/>.</param>
    public IEnumerable<AuditEntry> Before(long id, DateTimeOffset? from, IReadOnlyList<byte[]> texts) => Files().AsEnumerable().Reverse()
        .Where(path => FirstOf(path) < id && !(File.GetLastWriteTimeUtc(path) < from?.UtcDateTime))
        .SelectMany(path => EntriesOf(path, texts))
        .Where(entry => entry.Id < id);

    /// <summary>The periods of the corrupt lines in the files that have been read.</summary>
    public IEnumerable<TimeGap> Gaps() =>
        _corrupt.Where(file => File.Exists(file.Key)).SelectMany(file => file.Value.Gaps.All);

    /// <summary>The time of the oldest entry, and whether older files were removed. Null if there is no entry.</summary>
    public (DateTimeOffset At, bool IsTruncated)? Start()
    {
        // Only the very first file begins with an empty checkpoint.
        Seal? first = null;
        foreach (var line in Files().SelectMany(ReadLines))
        {
            if (line.AsSpan().StartsWith(SealBegins))
            {
                first ??= AuditLines.Parse<Seal>(line);
            }
            else if (AuditLines.Parse<AuditEntry>(line) is { } entry)
            {
                return (entry.At, first?.Hash is not "");
            }
        }

        return null;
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
                    from ??= AuditLines.Parse<AuditEntry>(line)?.At;
                    entries++;
                    continue;
                }

                var seal = AuditLines.Parse<Seal>(line)?.Hash;
                var expected = start == 0 ? hash ?? seal : HashOf(hash ?? "", bytes.AsSpan(group, start - group));
                if (seal is null || seal != expected)
                {
                    return new AuditVerification(entries, from, start == 0
                        ? $"{Path.GetFileName(path)} does not continue the previous file: a file between them is missing, or one of them was modified."
                        : $"{Path.GetFileName(path)} was modified before line {number}.");
                }

                (hash, group) = (seal, start + length + 1);
                isEndSeen |= seal == end;
            }

            if (group < bytes.Length && path != files[^1])
            {
                return new AuditVerification(entries, from, $"{Path.GetFileName(path)} has lines after its final checkpoint.");
            }
        }

        return new AuditVerification(entries, from,
            !isEndSeen ? $"The newest entries of '{Path.GetFileName(_directory)}' are missing."
            : files is [var oldest, ..] && FirstOf(oldest) > Volatile.Read(ref _first) ? $"The entries before {Path.GetFileName(oldest)} are missing."
            : null);
    }

    public void Dispose() => _file?.Dispose();

    private IEnumerable<AuditEntry> EntriesOf(string path, IReadOnlyList<byte[]> texts)
    {
        // A filter parses few lines, so it would pass over most damage. JSON is UTF-8 without control characters.
        var bytes = Read(path);
        if (texts.Count > 0 && (bytes.AsSpan().ContainsAnyInRange((byte)0, (byte)8) || !Utf8.IsValid(bytes)))
        {
            FindGaps(path, bytes);
        }

        return AuditLines.Read(bytes, texts, _ => FindGaps(path, bytes));
    }

    private void FindGaps(string path, byte[] bytes)
    {
        if (_corrupt.TryGetValue(path, out var known) && known.Length == bytes.Length)
        {
            return;
        }

        var gaps = new ListGaps();
        DateTimeOffset oldest = File.GetLastWriteTimeUtc(path);
        gaps.NoteReadable(oldest);
        int? firstLine = null;
        foreach (var entry in AuditLines.Read(bytes, [], Skip))
        {
            oldest = entry.At;
            gaps.NoteReadable(oldest);
        }

        if (firstLine is not { } number)
        {
            return;
        }

        // Corrupt lines at the beginning follow the last write to the previous file.
        var previous = Files().LastOrDefault(file => FirstOf(file) < FirstOf(path));
        gaps.NoteReadable(previous is null ? oldest : File.GetLastWriteTimeUtc(previous));
        if (_corrupt.TryAdd(path, (bytes.Length, gaps)))
        {
            FoundCorrupt?.Invoke(path, number);
        }

        _corrupt[path] = (bytes.Length, gaps);

        void Skip(int line)
        {
            firstLine = line;
            gaps.NoteCorrupt();
        }
    }

    private static byte[] LineOf(Seal seal) => [.. JsonSerializer.SerializeToUtf8Bytes(seal, ContractJson.Options), LineBreak];

    private void Sync()
    {
        if (_file is not null)
        {
            Disk.Sync(_file);
        }
    }

    private void Begin(long id)
    {
        Sync();
        _first = _first == 0 ? id : _first;
        var path = Path.Combine(_directory, $"{id:D19}.jsonl");
        var file = Disk.Open(path, FileMode.Create, FileAccess.ReadWrite, bufferSize: 0);
        try
        {
            file.Write(LineOf(Last));
            Disk.SyncName(path);
        }
        catch (IOException)
        {
            file.Dispose();
            Disk.Delete(path);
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
            old.ForEach(Disk.Delete);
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
            if (bytes.AsSpan(start, end - start).StartsWith(SealBegins) && AuditLines.Parse<Seal>(bytes.AsMemory(start, end - start)) is { } seal)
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

    /// <returns>An empty stream if the file has just been evicted.</returns>
    private static Stream Open(string path)
    {
        try
        {
            return Disk.OpenRead(path);
        }
        catch (FileNotFoundException)
        {
            return Stream.Null;
        }
    }

    private static byte[] Read(string path)
    {
        using var file = Open(path);
        var bytes = new byte[file.Length];
        return bytes[..file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)];
    }

    private static IEnumerable<byte[]> ReadLines(string path)
    {
        using var reader = new StreamReader(Open(path));
        while (reader.ReadLine() is { } line)
        {
            yield return Encoding.UTF8.GetBytes(line);
        }
    }

    private static string HashOf(string before, ReadOnlySpan<byte> lines)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.ASCII.GetBytes(before));
        hash.AppendData(lines);
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private sealed record Ends(long First, Seal? Last);

    /// <param name="Hash">Of the seal before, in hexadecimal, and of all lines since.</param>
    /// <param name="Entry">The id of the last entry.</param>
    /// <param name="Positions">For each cluster, up to which index of its log everything is written.</param>
    public sealed record Seal([property: JsonPropertyName("seal")] string Hash, long Entry, IReadOnlyDictionary<string, long> Positions);
}
