namespace Quorate.Core.StateMachine.Markers;

/// <summary>
/// Millions of <see cref="Marker"/>s, in the order of their insertion. They are stored in pages, which expire as a
/// whole. A page is only appended to, so a frozen copy shares its bytes, and a snapshot writes them unchanged.
/// </summary>
internal sealed class MarkerSet
{
    /// <summary>What a marker counts for: its bytes, and two slots of the index.</summary>
    public const int BytesEach = 32;

    public const int PageSize = 256;

    /// <summary>Bounds the work of one log entry after an idle period.</summary>
    public const int MaxExpiredPages = 8;

    /// <summary>The index is sharded, so that no resize delays an entry noticeably.</summary>
    private const int Shards = 256;

    private readonly List<Page> _pages = [];
    private MarkerIndex?[]? _shards;

    // The position of the oldest marker. Positions wrap around, and are not part of the state.
    private uint _first;

    public int Count { get; private set; }

    public long Bytes => (long)Count * BytesEach;

    /// <summary>The latest time of a marker in the oldest page; null if the set is empty.</summary>
    public LeaseTime? OldestPageTime { get; private set; }

    /// <summary>Finds the marker that has the same id, whatever its fingerprint.</summary>
    public Marker? Find(Marker id) => _shards?[id.High % Shards]?.Find(id, this);

    public Marker At(uint position)
    {
        var place = (int)unchecked(position - _first);
        return Marker.Read(_pages[place / PageSize].Bytes.AsSpan(place % PageSize * Marker.Length));
    }

    public void Add(Marker marker, LeaseTime time)
    {
        if (Count % PageSize == 0)
        {
            _pages.Add(new Page(new byte[PageSize * Marker.Length], Count: 0, time));
        }

        var page = _pages[^1];
        marker.Write(page.Bytes.AsSpan(page.Count * Marker.Length));
        _pages[^1] = new Page(page.Bytes, page.Count + 1, new LeaseTime(Math.Max(page.Time.Value, time.Value)));
        ShardOf(marker).Add(marker, unchecked(_first + (uint)Count));
        Count++;
        OldestPageTime = _pages[0].Time;
    }

    public void RemoveOldestPage()
    {
        var count = _pages[0].Count;
        for (var i = 0u; i < count; i++)
        {
            var position = unchecked(_first + i);
            var marker = At(position);
            ShardOf(marker).Remove(marker, position);
        }

        _pages.RemoveAt(0);
        _first = unchecked(_first + PageSize);
        Count -= count;
        OldestPageTime = null;
        if (_pages.Count > 0)
        {
            OldestPageTime = _pages[0].Time;
        }
    }

    /// <summary>One record for each page.</summary>
    /// <param name="writeOwner">Writes what identifies this set among those with the same tag.</param>
    public IEnumerable<SnapshotRecord> Freeze(byte tag, Action<ByteWriter> writeOwner) =>
        _pages.ToArray().Select(page => new SnapshotRecord(tag, writer =>
        {
            writeOwner(writer);
            writer.Lease(page.Time).Bytes(page.Bytes.AsSpan(0, page.Count * Marker.Length));
        }));

    /// <exception cref="FormatException">The page is corrupt, or follows one that is not full.</exception>
    public void Restore(ref ByteReader reader)
    {
        var time = reader.Lease();
        var bytes = reader.Bytes().Span;
        if (Count % PageSize != 0 || bytes.Length % Marker.Length != 0 || bytes.Length > PageSize * Marker.Length)
        {
            throw new FormatException($"a page of {bytes.Length} bytes cannot follow {Count} markers");
        }

        for (var offset = 0; offset < bytes.Length; offset += Marker.Length)
        {
            Add(Marker.Read(bytes[offset..]), time);
        }
    }

    private MarkerIndex ShardOf(Marker marker)
    {
        _shards ??= new MarkerIndex?[Shards];
        return _shards[marker.High % Shards] ??= new MarkerIndex();
    }

    /// <param name="Time">The latest time of its markers.</param>
    private readonly record struct Page(byte[] Bytes, int Count, LeaseTime Time);
}
