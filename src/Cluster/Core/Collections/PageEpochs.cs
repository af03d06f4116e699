namespace Quorate.Core.Collections;

/// <summary>Tracks which <see cref="RecordPage"/>s frozen views can still read, and clones those pages before they change.</summary>
/// <remarks>
/// The originals become the clones of the next snapshot. A newly allocated clone would survive two garbage collections, and be copied in each while all
/// threads are paused.
/// </remarks>
internal sealed class PageEpochs
{
    private const int MaxRetiredBytes = 48 << 20;

    // Pages that only the newest view can read.
    private readonly List<RecordPage> _retired = [];

    // Pages that nothing reads, by the size of their buffer. Looked up, never enumerated.
    private readonly Dictionary<int, Stack<RecordPage>> _spares = [];
    private long _retiredBytes;

    // No view before the newest can still read a page of this or a later epoch.
    private int _unsharedFrom;

    // Whether the view before the newest was released. Otherwise no snapshots are being taken, and retired pages would be kept for nothing.
    private bool _recycles;

    /// <summary>The epoch of a new page.</summary>
    public int Current { get; private set; }

    public ReleaseFlag NewestView { get; private set; } = new() { IsSet = true };

    public bool IsShared(RecordPage page) => page.Epoch < (NewestView.IsSet ? _unsharedFrom : Current);

    /// <summary>Begins a new epoch. All existing pages are shared until <see cref="NewestView"/> is set.</summary>
    public void Freeze()
    {
        var isReleased = NewestView.IsSet;
        _spares.Clear();
        foreach (var page in isReleased ? _retired : [])
        {
            (_spares.TryGetValue(page.BufferLength, out var alike) ? alike : _spares[page.BufferLength] = []).Push(page);
        }

        _retired.Clear();
        (_retiredBytes, _recycles, _unsharedFrom) = (0, isReleased && Current > 0, isReleased ? _unsharedFrom : Current);
        NewestView = new ReleaseFlag();
        Current++;
    }

    /// <summary>Clones a shared page. The caller must replace all of its references to the page with the clone.</summary>
    public RecordPage Replace(RecordPage page)
    {
        if (_recycles && page.Epoch >= _unsharedFrom && !page.HasAttachments && _retiredBytes < MaxRetiredBytes)
        {
            _retired.Add(page);
            _retiredBytes += page.BufferLength;
        }

        return page.Clone(Current, _spares.TryGetValue(page.BufferLength, out var alike) && alike.TryPop(out var spare) ? spare : null);
    }

    /// <summary>Releases the pages that are kept for reuse.</summary>
    public void Trim()
    {
        _retired.Clear();
        _spares.Clear();
    }
}

/// <summary>Any thread sets it when it has finished reading a frozen view.</summary>
internal sealed class ReleaseFlag
{
    public bool IsSet { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
}
