using System.Text;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Records;

namespace Quorate.Server.Cluster.Timeline;

/// <summary>
/// The newest of what happened, over restarts of the gateway: in memory, and behind it as lines of JSON in the data directory. What the disk does not take is
/// written as soon as it does. Nobody else knows how entries are kept.
/// </summary>
/// <remarks>
/// A gateway that starts hears again what the nodes' log still has, with the times and words of the first time: what is known already is no new entry. So
/// it also learns what happened while it was away.
/// </remarks>
public sealed partial class TimelineStore : BackgroundService, ITimeline
{
    /// <summary>Entries kept. There are two files of at most so many lines, so that the older can go as a whole.</summary>
    public const int KeptEntries = 10_000;

    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(200);

    private readonly string _file;
    private readonly string _earlier;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly Lock _writing = new();
    private readonly Pulse _added = new();
    private readonly Queue<EventView> _entries = [];
    private readonly HashSet<EventView> _known = [];

    /// <summary>Entries without a code. An earlier release stored them in other words, and the log replays them after an upgrade.</summary>
    private readonly HashSet<(DateTimeOffset At, string Topic, string? Subject)> _uncoded = [];

    private readonly ListGaps _gaps = new();

    private long _last;
    private long _written;
    private int _lines;
    private bool _failed;

    public TimelineStore(string directory, TimeProvider time, ILogger<TimelineStore> logger)
    {
        (_file, _earlier, _time, _logger) = (Path.Combine(directory, "timeline.jsonl"), Path.Combine(directory, "timeline.1.jsonl"), time, logger);
        var (earlier, newest) = (Read(_earlier), Read(_file));
        _lines = newest.Count;
        foreach (var entry in earlier.Concat(newest))
        {
            if (entry is null)
            {
                _gaps.NoteCorrupt();
                continue;
            }

            _gaps.NoteReadable(entry.At);
            Keep(entry);
        }

        _gaps.NoteReadable(time.GetUtcNow());
        _written = _last;
        LastIdAtStart = _last;
    }

    /// <summary>When the previous run added its last entry, in Unix milliseconds; 0 if there was none.</summary>
    internal long LastIdAtStart { get; }

    /// <returns>The entry with its id, higher than any before; null when it is known already.</returns>
    public EventView? Add(EventView entry)
    {
        lock (_gate)
        {
            var numbered = entry with { Id = Math.Max(_last + 1, _time.GetUtcNow().ToUnixTimeMilliseconds()) };
            return Keep(numbered) ? numbered : null;
        }
    }

    /// <summary>Everything that is kept, newest first.</summary>
    public IReadOnlyList<EventView> All()
    {
        lock (_gate)
        {
            return [.. _entries.Reverse()];
        }
    }

    /// <summary>The periods of the corrupt lines that the start has found, unless they precede all kept entries.</summary>
    internal List<TimeGap> Gaps()
    {
        lock (_gate)
        {
            var isFull = _entries.Count == KeptEntries;
            return [.. _gaps.All.Where(gap => !isFull || gap.To > _entries.Peek().At)];
        }
    }

    /// <summary>What came after an id, oldest first.</summary>
    public IReadOnlyList<EventView> After(long id) => Interlocked.Read(ref _last) == id ? [] : [.. All().TakeWhile(entry => entry.Id > id).Reverse()];

    /// <summary>Syncs all entries to disk. A failure is logged, and the entries are written later.</summary>
    public void Flush() => Write(syncs: true);

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        // The shutdown timeout must not end this wait, or two threads would write the same file.
        await base.StopAsync(CancellationToken.None);
        Write();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            var added = _added.Next;
            if (Interlocked.Read(ref _last) == _written)
            {
                await added.WaitAsync(stoppingToken);
            }

            await Task.Delay(WriteInterval, _time, stoppingToken);
            Write();
        }
    }

    /// <summary>The wording of a coded entry is not part of its identity.</summary>
    private static EventView Identity(EventView entry) => entry with { Id = 0, Message = entry.Code is null ? entry.Message : "" };

    private bool Keep(EventView entry)
    {
        if ((entry.Code is not null && _uncoded.Contains((entry.At, entry.Topic, entry.Subject))) || !_known.Add(Identity(entry)))
        {
            return false;
        }

        if (entry.Code is null)
        {
            _uncoded.Add((entry.At, entry.Topic, entry.Subject));
        }

        _last = entry.Id;
        _added.Beat();
        _entries.Enqueue(entry);
        if (_entries.Count > KeptEntries)
        {
            var oldest = _entries.Dequeue();
            _known.Remove(Identity(oldest));
            _uncoded.Remove((oldest.At, oldest.Topic, oldest.Subject));
        }

        return true;
    }

    private void Write(bool syncs = false)
    {
        lock (_writing)
        {
            var fresh = After(_written);
            if (fresh.Count > 0 || syncs)
            {
                Append(fresh, syncs);
            }
        }
    }

    private void Append(IReadOnlyList<EventView> fresh, bool syncs)
    {
        try
        {
            Disk.CreateDirectory(Path.GetDirectoryName(_file)!);
            if (_lines >= KeptEntries)
            {
                using var full = Disk.Open(_file, FileMode.OpenOrCreate, FileAccess.Write);
                Disk.Sync(full);
                DurableFile.Rename(_file, _earlier);
                _lines = 0;
            }

            // The line break stands first: a line that a crash tore is then lost alone.
            var lines = fresh.Select(entry => "\n" + JsonSerializer.Serialize(entry, ContractJson.Options));
            using var file = Disk.Open(_file, FileMode.OpenOrCreate, FileAccess.Write, bufferSize: 0);
            file.Seek(0, SeekOrigin.End);
            file.Write(Encoding.UTF8.GetBytes(string.Concat(lines)));
            _written = fresh.Count > 0 ? fresh[^1].Id : _written;
            _failed = false;
            _lines += fresh.Count;
            if (syncs)
            {
                Disk.Sync(file);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (!_failed)
            {
                NotWritten(_logger, _file, error.Message);
            }

            _failed = true;
        }
    }

    /// <returns>Null in place of what cannot be read.</returns>
    private List<EventView?> Read(string file)
    {
        try
        {
            var lines = File.Exists(file) ? File.ReadAllLines(file).Where(line => line.Length > 0).ToList() : [];
            var entries = lines.Select(Parse).ToList();
            var corrupt = entries.Count(entry => entry is null);
            if (corrupt > 0)
            {
                Skipped(_logger, file, corrupt);
            }

            return entries;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            NotRead(_logger, file, error.Message);
            return [null];
        }
    }

    private static EventView? Parse(string line)
    {
        try
        {
            var entry = JsonSerializer.Deserialize<EventView>(line, ContractJson.Options);
            return entry is { Topic: not null, Message: not null } ? entry : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    [LoggerMessage(
        3240, LogLevel.Warning, "The timeline cannot be written to {File} and stays in memory: {Problem} Free disk space, or check the file's owner.")]
    private static partial void NotWritten(ILogger logger, string file, string problem);

    [LoggerMessage(3241, LogLevel.Warning, "The timeline cannot be read from {File} and starts empty: {Problem} Check the file's owner.")]
    private static partial void NotRead(ILogger logger, string file, string problem);

    [LoggerMessage(3239, LogLevel.Warning, "The timeline lacks the entries of corrupt lines in {File}: {Count}.")]
    private static partial void Skipped(ILogger logger, string file, int count);
}
