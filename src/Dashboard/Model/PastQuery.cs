using System.Globalization;
using Microsoft.AspNetCore.WebUtilities;

namespace Quorate.Dashboard.Model;

/// <summary>What an address asks of the archive: the charts of a range, or a page as it was at a moment.</summary>
/// <param name="Range">One of <see cref="Ranges"/>, back from now, unless <paramref name="Window"/> says more.</param>
/// <param name="Compares">Whether the day before is drawn too.</param>
/// <param name="Queue">The one that the page is about.</param>
public sealed record PastQuery(string Path, string? Range, TimeWindow Window, DateTimeOffset? At, bool Compares, string? Queue, string Filter)
{
    public const string RangeField = "past";
    public const string AtField = "at";
    public const string CompareField = "compare";

    public static readonly IReadOnlyDictionary<string, TimeSpan> Ranges = new Dictionary<string, TimeSpan>
    {
        ["hour"] = TimeSpan.FromHours(1),
        ["day"] = TimeSpan.FromDays(1),
        ["week"] = TimeSpan.FromDays(7),
    };

    /// <summary>The pages that can be shown as they were.</summary>
    public static readonly IReadOnlyList<string> Pictured =
        [Addresses.Overview, Addresses.Topology, Addresses.Leaders, Addresses.Locks, Addresses.Queues, Addresses.Conflicts, Addresses.Replication];

    /// <summary>The time in the address. Unlike <see cref="At"/>, it is also set on a page that can show only the present.</summary>
    internal DateTimeOffset? Moment { get; init; }

    /// <summary>Whether the page shows evaluated rows, which the archive records and a saved view limits.</summary>
    internal bool HasRows { get; init; }

    /// <summary>Whether the page is the wait-for graph, which the archived locks contain.</summary>
    internal bool HasWaits { get; init; }

    /// <summary>The object of a detail page, if the archive records its rows.</summary>
    internal DetailTarget? Detail { get; init; }

    /// <summary>The external system that the page is about.</summary>
    internal string? SystemName { get; init; }

    /// <summary>The label that selects the series of the page's Kafka topic, Kafka group or Redis server.</summary>
    internal (string Name, string Value)? Subject { get; init; }

    /// <summary>The series that the page has charts of.</summary>
    public IReadOnlyList<string> Charts => Path switch
    {
        Addresses.Systems => ["quorate_system_lag_seconds", "quorate_system_lag", "quorate_system_depth", "quorate_system_up"],
        Addresses.Overview => ["quorate_commands_total", "quorate_write_p99_seconds", "quorate_messages", "quorate_lock_waiters", "quorate_fault_tolerance", "quorate_state_bytes"],
        Addresses.Topology => ["quorate_node_up", "quorate_node_is_leader", "quorate_node_fsync_p99_seconds", "quorate_node_disk_free_bytes"],
        Addresses.Leaders => ["quorate_node_is_leader", "quorate_fault_tolerance"],
        Addresses.Consensus => ["quorate_member_voting", "quorate_member_missed_votes", "quorate_consensus_round", "quorate_fault_tolerance"],
        Addresses.Locks => ["quorate_locks", "quorate_lock_waiters"],
        Addresses.Queues => ["quorate_messages", "quorate_queue_oldest_age_seconds"],
        Addresses.Queues + "/detail" => [OfQueue("quorate_queue_messages"), OfQueue("quorate_queue_enqueued_total"), OfQueue("quorate_queue_acked_total"), OfQueue("quorate_queue_oldest_age_seconds")],
        Addresses.JobQueues =>
            [.. JobCharts.Metrics.Append(JobCharts.Workers).Select(name => Selector(name, ("source", Queue ?? ""), ("system", SystemName ?? "")))],
        Addresses.Replication =>
            ["quorate_node_lag_seconds", "quorate_follower_lag_seconds", "sync_link_lag_seconds", "sync_queue_size"],
        KeyPlaces.ServerPage => [.. ServerCharts.Metrics.Select(name => ServerCharts.Selector(name, SystemName ?? "", Subject?.Value))],
        TopicPlaces.TopicPath or TopicPlaces.GroupPath when Subject is { } subject =>
            [.. LagCharts.MetricsOf(subject.Name).Select(name => Selector(name, subject, ("system", SystemName ?? "")))],
        KeyPlaces.StreamPage when Detail is { } stream =>
            [.. LagCharts.MetricsOf(LagCharts.Source, isStream: true)
                .Select(name => Selector(name, (LagCharts.Source, stream.Name), ("system", stream.System)))],
        Addresses.Conflicts => ["sync_conflicts_open"],
        Addresses.Cache => ["quorate_cache_reads_total", "quorate_cache_bytes"],
        _ => [],
    };

    public bool IsPast => At is not null || (Range is not null && Charts.Count > 0);

    /// <param name="address">From the root on. What cannot be read there counts as missing.</param>
    public static PastQuery Of(string address)
    {
        var parts = address.Split('#')[0].Split('?', 2);
        var query = QueryHelpers.ParseQuery(parts.ElementAtOrDefault(1));
        DateTimeOffset? moment =
            DateTimeOffset.TryParse(TimeIn(address), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at) && IsSane(at) ? at : null;

        // The other views of these pages, such as the node charts, need live data. The overview's parameter names a saved view.
        var isList = parts[0] == Addresses.Overview || query.GetValueOrDefault("view").ToString() is "" or "nodes" or "locks" or "list" or "followers";
        var hasRows = Pictured.Contains(parts[0]) && isList;
        var hasWaits = parts[0] == Addresses.Locks && query.GetValueOrDefault("view") == "waits";
        var detail = DetailTarget.Of(address);
        return new PastQuery(
            Path: parts[0],
            Range: Ranges.Keys.FirstOrDefault(range => range == query.GetValueOrDefault(RangeField)),
            Window: TimeWindow.Of(address),
            At: hasRows || hasWaits || detail is not null ? moment : null,
            Compares: query.ContainsKey(CompareField),
            Queue: query.GetValueOrDefault("queue"),
            Filter: query.GetValueOrDefault("filter").ToString())
        {
            Moment = moment,
            HasRows = hasRows,
            HasWaits = hasWaits,
            Detail = detail,
            SystemName = parts[0] is Addresses.JobQueues or TopicPlaces.TopicPath or TopicPlaces.GroupPath or KeyPlaces.ServerPage
                ? ObjectAddresses.Parameter(address, SystemPlaces.SystemField)
                : null,
            Subject = parts[0] == KeyPlaces.ServerPage && query.GetValueOrDefault(KeyPlaces.ServerField).ToString() is { Length: > 0 } server
                ? (KeyPlaces.ServerField, server)
                : TopicPlaces.SubjectOf(address),
        };
    }

    /// <summary>The unparsed time in an address; null if it has none.</summary>
    internal static string? TimeIn(string address) => ObjectAddresses.Parameter(address, AtField);

    /// <summary>The parameters of a range whose values <see cref="Of"/> ignores.</summary>
    internal static IEnumerable<(string Field, string Value)> InvalidIn(string address)
    {
        var query = Of(address);
        (string Field, bool IsRead)[] fields =
        [
            (RangeField, query.Range is not null),
            (TimeWindow.FromField, query.Window.From is not null),
            (TimeWindow.ToField, query.Window.To is not null),
        ];
        foreach (var (field, isRead) in fields)
        {
            if (!isRead && ObjectAddresses.Parameter(address, field) is { } value)
            {
                yield return (field, value);
            }
        }
    }

    /// <summary>The series of a metric that have these labels.</summary>
    public static string Selector(string name, params (string Name, string Value)[] labels) =>
        $"{name}{{{string.Join(',', labels.Select(label => $"{label.Name}=\"{Escape(label.Value)}\""))}}}";

    /// <summary>As it stands in an address.</summary>
    public static string Write(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    public (DateTimeOffset From, DateTimeOffset To) Span(DateTimeOffset now)
    {
        var to = Window.To is { } end && IsSane(end) ? end : now;
        return (Window.From is { } from && IsSane(from) ? from : to - Ranges[Range ?? "hour"], to);
    }

    private static string Escape(string value) =>
        value.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal).Replace("\n", @"\n", StringComparison.Ordinal);

    private static bool IsSane(DateTimeOffset time) => time.Year is > 2000 and < 3000;

    private string OfQueue(string name) => Selector(name, ("queue", Queue ?? ""));
}
