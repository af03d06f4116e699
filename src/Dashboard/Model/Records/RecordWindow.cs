namespace Quorate.Dashboard.Model.Records;

/// <summary>The records that one viewer keeps in memory. When it is full, it evicts those that it received first.</summary>
internal sealed class RecordWindow
{
    public const int MaxRecords = 500;

    private const long MaxWeight = 8 << 20;

    private readonly Queue<RecordItem> _kept = [];
    private readonly Queue<RecordItem> _waiting = [];
    private long _weight;
    private (int Records, long Weight) _page;

    /// <summary>The records that have entered the window, including those that were evicted.</summary>
    public long Total { get; private set; }

    /// <summary>The records that were read beyond the end of the current page.</summary>
    public int Waiting => _waiting.Count;

    /// <summary>A page is always smaller than the window, so a search never evicts a record before it was shown.</summary>
    public bool IsPageFull => _page.Records >= RecordReader.PageSize || _page.Weight >= MaxWeight / 2;

    public IEnumerable<RecordItem> Records => _kept;

    /// <summary>Adds the records of a live tail.</summary>
    public void Follow(IEnumerable<RecordItem> records)
    {
        foreach (var record in records)
        {
            Keep(record, atLeast: 1);
        }
    }

    public void StartPage()
    {
        _page = default;
        Fill([]);
    }

    /// <summary>Adds records to the current page. Those that do not fit wait for the next page.</summary>
    public void Fill(List<RecordItem> records)
    {
        records.ForEach(_waiting.Enqueue);
        while (!IsPageFull && _waiting.TryDequeue(out var record))
        {
            _page = (_page.Records + 1, _page.Weight + record.Weight);
            Keep(record, _page.Records);
        }
    }

    private void Keep(RecordItem record, int atLeast)
    {
        _kept.Enqueue(record);
        (_weight, Total) = (_weight + record.Weight, Total + 1);
        while (_kept.Count > atLeast && (_kept.Count > MaxRecords || _weight > MaxWeight))
        {
            _weight -= _kept.Dequeue().Weight;
        }
    }
}
