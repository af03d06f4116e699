namespace Quorate.Server.Platform.Records;

/// <summary>
/// Collects the periods in which a list lacks corrupt records. A corrupt line has no time of its own, so its period is
/// that between the readable records around it. The records can be read in either order.
/// </summary>
internal sealed class ListGaps
{
    /// <summary>Further gaps extend the last one.</summary>
    private const int MaxGaps = 100;

    private readonly List<TimeGap> _gaps = [];
    private DateTimeOffset? _last;
    private bool _hasSkipped;

    public IReadOnlyList<TimeGap> All => _gaps;

    /// <summary>The gaps that overlap a range, oldest first; null if there are none.</summary>
    public static List<TimeGap>? Within(IEnumerable<TimeGap> gaps, DateTimeOffset? from, DateTimeOffset? to)
    {
        var found = gaps.Where(gap => !(gap.To < from) && !(gap.From >= to)).OrderBy(gap => gap.From).ToList();
        return found.Count == 0 ? null : found;
    }

    public void NoteCorrupt() => _hasSkipped = true;

    /// <param name="at">The time of a readable record, or the time at which the records end.</param>
    public void NoteReadable(DateTimeOffset at)
    {
        if (_hasSkipped)
        {
            Add(_last ?? at, at);
        }

        _hasSkipped = false;
        _last = at;
    }

    /// <summary>Adds the period that contains all these times.</summary>
    public void Add(params List<DateTimeOffset> times)
    {
        if (_gaps.Count == MaxGaps)
        {
            times = [.. times, _gaps[^1].From, _gaps[^1].To];
            _gaps.RemoveAt(MaxGaps - 1);
        }

        _gaps.Add(new(times.Min(), times.Max()));
    }
}
