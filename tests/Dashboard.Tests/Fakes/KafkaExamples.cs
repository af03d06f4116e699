using System.Net;
using System.Text.Json;

namespace Quorate.Dashboard.Tests.Fakes;

/// <summary>A Kafka named <c>events</c> with the topic <c>orders</c> and the group <c>billing</c>.</summary>
internal static class KafkaExamples
{
    public const string Root = "/api/v1/systems/events";

    public static SystemView Kafka(params string[] allow) => new(
        "events", "kafka", "kafka://localhost:9092", SystemFreshness.Live, SettableClock.Start, [], [.. allow.Intersect(SystemActions.All)], false,
        new Dictionary<string, int>(), new Dictionary<string, int>(), 0)
    {
        Capabilities = [.. allow.Except(SystemActions.All)],
    };

    public static SystemLag Lag(string state, long position = 200, string group = "billing") =>
        new(group, "group", state, "orders", "records", state == SystemStates.Stopped ? 0 : 1, [new(0, 300, 300), new(1, position, 300, null, $"{position}")])
        {
            System = "events",
        };

    public static SystemTopic Topic(params SystemLag[] groups) => new(
        "orders",
        [new(0, SystemStates.Ok, 1, [1, 2, 3], [1, 2, 3], 0, 300), new(1, SystemStates.UnderReplicated, 2, [2, 3, 1], [2], 10, 300)],
        [new("cleanup.policy", "delete", true, false), new("retention.ms", "604800000", false, false)],
        12.5, groups, [], SettableClock.Start);

    /// <param name="key">Text, or bytes.</param>
    /// <param name="value">Text, bytes, or null for a tombstone.</param>
    public static SystemRecord Stored(string position, object? key, object? value) => new(
        position, position[0] - '0', SettableClock.Start, JsonOf(key), EncodingOf(key), JsonOf(value), EncodingOf(value), new Dictionary<string, string>());

    public static TailMessage Message(string position, params SystemRecord[] records) => new(records, position, [], null);

    /// <summary>The only message of a tail that has an end.</summary>
    public static TailMessage Last(params SystemRecord[] records) =>
        Message("0:300", records) with { Progress = new(records.Length, 0, "0:300", true, 0, null) };

    /// <summary>After these messages the connection ends, and the client reconnects until the test answers its next position.</summary>
    public static void Tail(this FakeGateway gateway, string query, params TailMessage[] messages) => gateway.AnswerText(
        "GET", $"{Root}/records/orders/tail?{query}&encoding=text", HttpStatusCode.OK,
        string.Concat(messages.Select(message => $"data: {JsonSerializer.Serialize(message, ContractJson.Options)}\n\n")));

    public static void Attach(this FakeGateway gateway, SystemView system, SystemTopic topic)
    {
        gateway.List("/api/v1/systems", () => new[] { system });
        gateway.List("/api/v1/systems:queues", () => new[] { new SystemQueue("orders", "topic", SystemStates.Ok, 590, null, 2) { System = "events" } });
        gateway.Answer("GET", $"{Root}/topics/orders", topic);
    }

    private static JsonElement? JsonOf(object? part) => part is null ? null : JsonSerializer.SerializeToElement(part);

    private static string? EncodingOf(object? part) => part is null ? null : part is string ? RecordEncodings.Text : RecordEncodings.Base64;
}
