using Quorate.Core.StateMachine.Documents.Versions;

namespace Quorate.Core.StateMachine.Regions;

/// <summary>
/// Keeps a last-writer-wins conflict open until it is resolved, also after the document was written again. Only the
/// quota bounds open conflicts: none is evicted.
/// </summary>
/// <remarks>
/// That a conflict is kept is derived from its settlements and its collection, and is neither stored nor sent. Regions on
/// earlier releases send the same settlements, so their writes do not end a conflict here either.
/// </remarks>
public sealed partial class ConflictTable
{
    /// <summary>The collection of blob manifests, whose losing versions need their content too.</summary>
    private const string Blobs = Replication.SyncEntry.BlobCollection;

    // The kept conflicts whose document no longer has their versions.
    private readonly SortedSet<(string Collection, string Key, string Id)> _kept =
        new(Comparer<(string Collection, string Key, string Id)>.Create(ByKey));

    // The collections that discard losing versions, or are dropped.
    private readonly SortedSet<string> _discarding = new(StringComparer.Ordinal);

    /// <summary>The part of <see cref="Found"/> that was kept open when it was detected.</summary>
    public long FoundKept { get; private set; }

    /// <summary>False before log format 12, and in a cluster that is no region.</summary>
    internal bool KeepsLosers { get; private set; }

    /// <summary>
    /// Runs when a conflict between blobs begins (true) or ceases to be the only holder of its versions.
    /// </summary>
    internal Action<Conflict, bool>? OnBlobsHeld { get; set; }

    /// <summary>The part of <see cref="Size"/> that <see cref="Shorten"/> can evict.</summary>
    internal long EvictableBytes => KeepsLosers ? _settledBytes : 0;

    /// <summary>A kept conflict of a document that was written since; null if there is none.</summary>
    public string? KeptOf(string collection, string key) => _kept.Count == 0
        ? null
        : _kept.GetViewBetween((collection, key, ""), (collection, key, "\uffff")).Select(item => item.Id)
        .FirstOrDefault();

    /// <summary>The kept conflicts of the documents that were written since.</summary>
    internal List<Conflict> KeptIn(string collection) =>
        [.. _kept.Where(item => item.Collection == collection).Select(item => Get(item.Id)!)];

    /// <summary>Starts to keep losing versions, or derives the kept conflicts after a snapshot was read.</summary>
    internal void KeepLosers(IEnumerable<string> discarding)
    {
        var all = All().ToList();
        foreach (var conflict in all)
        {
            Index(conflict, present: false);
        }

        KeepsLosers = true;
        _discarding.UnionWith(discarding);
        foreach (var conflict in all)
        {
            Index(Classified(conflict), present: true);
        }
    }

    /// <summary>Reports the conflicts that <see cref="KeepLosers"/> has opened.</summary>
    internal void ReportKept(in ApplyContext context)
    {
        foreach (var conflict in All().Where(conflict => conflict.IsKept).ToList())
        {
            Put(conflict, context);
        }
    }

    /// <summary>Opens or closes the conflicts of a collection if the value has changed.</summary>
    internal void SetDiscarding(string collection, bool discards, in ApplyContext context)
    {
        var hasChanged = discards ? _discarding.Add(collection) : _discarding.Remove(collection);
        if (!hasChanged)
        {
            return;
        }

        foreach (var conflict in All().Where(each => each.Collection == collection && each.IsKept != Keeps(each)).ToList())
        {
            Put(conflict, context);
        }

        Prune(context);
    }

    /// <summary>Evicts the oldest ended conflicts, so that resolving conflicts makes room in a full cluster.</summary>
    internal void Shorten(long bytes, in ApplyContext context)
    {
        while (EvictableBytes > bytes && _settled.Count > 0)
        {
            EvictOldest(context);
        }
    }

    /// <summary>Call it before the conflicts are restored.</summary>
    internal void RestoreKept(long found)
    {
        KeepsLosers = true;
        FoundKept = found;
    }

    private Conflict Classified(Conflict conflict) => conflict with { IsKept = Keeps(conflict) };

    private bool Keeps(Conflict conflict)
    {
        if (!KeepsLosers || conflict.Strategy != ConflictStrategy.LastWriterWins
            || _discarding.Contains(conflict.Collection))
        {
            return false;
        }

        // In earlier log formats, writing a blob released the content of the versions that it replaced.
        var hasContent = conflict.Collection != Blobs
            || conflict.Live is not null
            || conflict.Settlements.Any(record => record.Settlement.Reason == Settlement.BlobsKeptReason);
        return hasContent && conflict.IsUndecided();
    }

    private void IndexKept(Conflict conflict, bool present)
    {
        var item = (conflict.Collection, conflict.Key, conflict.Id);
        if (present)
        {
            _kept.Add(item);
        }
        else
        {
            _kept.Remove(item);
        }

        if (conflict.Collection == Blobs)
        {
            OnBlobsHeld?.Invoke(conflict, present);
        }
    }
}
