using Quorate.Gateway.Operations.Archive;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.History;

/// <summary>
/// Tracks the <see cref="ObservedPeriod"/> of this gateway. A snapshot ends it, because a snapshot has no changes.
/// Every method is called with the mirror locked.
/// </summary>
internal sealed class LogCoverage(string region, string gateway)
{
    private readonly List<RecordRow> _ended = [];
    private string? _cluster;
    private long _index;
    private DateTimeOffset? _from;
    private DateTimeOffset _until;
    private bool _isArchived;

    public void Note(MirrorChange change)
    {
        var cluster = change.State.Nodes.Cluster.ToString();

        // A mirror that is discarded and loaded again passes through entries that it has had.
        if (change.Index.Value <= (cluster == _cluster ? _index : 0))
        {
            return;
        }

        if (change.Restored && _from is { } ended)
        {
            _ended.Add(RowOf(ended));
        }

        _cluster = cluster;
        _index = change.Index.Value;
        _until = Times.Of(change.Time);
        if (change.Restored)
        {
            _from = _until;
            _isArchived = false;
        }
        else if (_from is null)
        {
            _from = Times.Of(change.Times.Append(change.Time).Min());
        }
    }

    /// <summary>The records to archive after the changes so far. A new period is archived immediately.</summary>
    /// <param name="isDue">Whether the current period is to be extended in the archive.</param>
    public List<RecordRow> Take(bool isDue)
    {
        List<RecordRow> rows = [.. _ended];
        _ended.Clear();
        if (_from is { } from && (isDue || !_isArchived))
        {
            rows.Add(RowOf(from));
            _isArchived = true;
        }

        return rows;
    }

    private RecordRow RowOf(DateTimeOffset from) =>
        RecordRow.Of(ObservedPeriod.Kind, region, _until, gateway, new ObservedPeriod(from));
}
