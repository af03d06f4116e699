namespace Quorate.Dashboard.Model;

/// <summary>The addresses of the pages of a Kafka topic and of a consumer group.</summary>
internal static class TopicPlaces
{
    public const string TopicPath = Addresses.Queues + "/topic";
    public const string GroupPath = Addresses.Replication + "/group";

    /// <summary>Opens the next record of a group in one partition, given as <c>topic:partition</c>.</summary>
    public const string NextField = "next";

    public static string Topic(string system, string topic, string? view = null, RecordQuery? query = null) =>
        Addresses.With(TopicPath, [(SystemPlaces.SystemField, system), ("topic", topic), ("view", view), .. query?.Parameters ?? []]);

    public static string Group(string system, string group, string? view = null, string? next = null) =>
        Addresses.With(GroupPath, (SystemPlaces.SystemField, system), ("group", group), ("view", view), (NextField, next));

    /// <summary>The metric label of the topic or group that an address shows; null for other pages.</summary>
    public static (string Name, string Value)? SubjectOf(string address) => address.Split('?')[0] switch
    {
        TopicPath => (LagCharts.Source, RecordQuery.Parameter(address, "topic") ?? ""),
        GroupPath => (LagCharts.Reader, RecordQuery.Parameter(address, "group") ?? ""),
        _ => null,
    };
}
