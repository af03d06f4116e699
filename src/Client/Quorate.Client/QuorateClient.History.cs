namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>How far the gateway's measurements have reached the database.</summary>
    public Task<ArchiveStatus> GetArchiveAsync(CancellationToken cancellation = default) => GetAsync<ArchiveStatus>(Routes.Archive, cancellation);

    /// <summary>Measurements over a range of time.</summary>
    /// <param name="query">A name of <c>/metrics</c>, perhaps with labels: <c>quorate_queue_messages{state="ready"}</c>.</param>
    /// <param name="width">About the most points that a line is to have, 1 to 2,000; null: 300.</param>
    public Task<SeriesView> GetSeriesAsync(string query, DateTimeOffset from, DateTimeOffset to, int? width = null, CancellationToken cancellation = default) =>
        GetAsync<SeriesView>(WithQuery(Routes.Series, ("query", query), ("from", Text(from)), ("to", Text(to)), ("width", Text(width))), cancellation);

    /// <summary>What changed, newest first: events, members, settings, keys, queues, alerts and acts of the audit.</summary>
    /// <param name="kind">As <see cref="EventView.Kind"/>; null: all.</param>
    public Task<Page<EventView>> ListChangesAsync(
        DateTimeOffset? from = null, DateTimeOffset? to = null, string? kind = null, string? search = null, string? cursor = null, CancellationToken cancellation = default) =>
        GetAsync<Page<EventView>>(WithQuery(Routes.Changes, ("from", Text(from)), ("to", Text(to)), ("kind", kind), ("search", search), ("cursor", cursor)), cancellation);

    /// <summary>The newest hundred marks across the charts of a range.</summary>
    public Task<Page<EventView>> ListAnnotationsAsync(DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation = default) =>
        GetAsync<Page<EventView>>(WithQuery(Routes.Annotations, ("from", Text(from)), ("to", Text(to))), cancellation);

    /// <summary>Puts a mark across all charts, such as for a deployment.</summary>
    public Task<EventView> AnnotateAsync(string text, DateTimeOffset? at = null, CancellationToken cancellation = default) =>
        PostAsync<EventView>(Routes.Annotations, new AnnotateRequest(text, at), cancellation);

    /// <summary>Topology, locks, queues and open conflicts as they were.</summary>
    /// <exception cref="QuorateException"><c>not_archived</c>: no gateway recorded that minute.</exception>
    public Task<PastView> GetPastAsync(DateTimeOffset at, CancellationToken cancellation = default) => GetAsync<PastView>(WithQuery(Routes.Past, ("at", Text(at))), cancellation);
}
