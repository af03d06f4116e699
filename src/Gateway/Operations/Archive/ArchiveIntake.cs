using System.Collections.Concurrent;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>What waits in memory for the next batch. Whoever adds to it never waits for a disk or a database; beyond its bound things are counted and dropped.</summary>
internal sealed class ArchiveIntake(ArchiveOptions options) : IRecordWriter
{
    /// <summary>Published events get half of it, so that a flood of them leaves room for the rest.</summary>
    private const long MaxBytes = 64 << 20;

    private const int SampleBytes = 16;

    private readonly Lock _gate = new();
    private readonly List<IntakeSeries> _series = [];
    private readonly ConcurrentDictionary<string, long> _passes = new();
    private SampleTrail _noSamples = new();
    private List<RecordRow> _records = [];
    private long _bytes;
    private long _dropped;

    /// <summary>Raised with the region of each change, even if the archive is disabled.</summary>
    public event Action<string, EventView>? Changed;

    public ArchiveOptions Options => options;

    public bool ArchivesAuditWrites => options.AuditWrites;

    /// <summary>An entry in the list of changes, and perhaps a mark across the charts.</summary>
    public static IEnumerable<RecordRow> RowsOf(string region, EventView change, bool isMark) =>
        from kind in isMark ? [RecordKinds.Change, RecordKinds.Mark]
            : change.Kind == "key" ? [RecordKinds.Change]
            : (string[])[RecordKinds.Change, RecordKinds.Notice]
        select RecordRow.Of(kind, region, change.At, ChangeKeys.Of(change), change with { Id = change.At.ToUnixTimeMilliseconds() });

    /// <summary>Says in the archive itself what it lacks.</summary>
    public static IEnumerable<RecordRow> Gap(string region, DateTimeOffset at, CodedMessage what) =>
        RowsOf(region, what.ToEvent(at, "system.archive.gap", ProblemSeverities.Warning, null), isMark: true);

    /// <summary>How often a region's recorder has added all that it had.</summary>
    public long PassesOf(string region) => _passes.GetValueOrDefault(region);

    public void NotePass(string region) => _passes.AddOrUpdate(region, 1, (_, passes) => passes + 1);

    public void Add(string region, EventView change, bool isMark = false)
    {
        Add(RowsOf(region, change, isMark));
        Changed?.Invoke(region, change);
    }

    public void Add(params IEnumerable<RecordRow> records)
    {
        foreach (var record in options.Enabled ? records : [])
        {
            lock (_gate)
            {
                if (Fits(sizeof(char) * record.Body.Length, record.Kind == RecordKinds.Event ? MaxBytes / 2 : MaxBytes))
                {
                    _records.Add(record);
                }
            }
        }
    }

    /// <param name="readAt">When the value was measured, or read from an attached system.</param>
    public void Add(IntakeSeries series, DateTimeOffset at, double value, DateTimeOffset readAt)
    {
        lock (_gate)
        {
            var fits = Fits(SampleBytes, MaxBytes);
            if (!fits)
            {
                return;
            }

            if (series.Trail is null)
            {
                series.Trail = _noSamples;
                _series.Add(series);
            }

            series.Trail = series.Trail.Append(at.ToUnixTimeSeconds(), readAt.ToUnixTimeSeconds(), value);
        }
    }

    /// <param name="region">Where it is noted if anything was dropped.</param>
    public (List<BatchSeries> Series, List<RecordRow> Records) Take(string region, DateTimeOffset now)
    {
        lock (_gate)
        {
            _records.AddRange(_dropped == 0 ? [] : Gap(region, now, CodedMessage.Of("archive.buffer_overflow", ("count", _dropped))));
            var taken = (_series.ConvertAll(series => series.Take()), _records);
            _series.Clear();
            _noSamples = new();
            _records = [];
            _bytes = 0;
            _dropped = 0;
            return taken;
        }
    }

    private bool Fits(long bytes, long most)
    {
        var fits = _bytes + bytes <= most;
        (_bytes, _dropped) = fits ? (_bytes + bytes, _dropped) : (_bytes, _dropped + 1);
        return fits;
    }
}
