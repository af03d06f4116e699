using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Tests.Api.OpenApi;

/// <summary>
/// Calls every GET with only its required parameters, on a cluster that the demo has filled. <see cref="ApiClient"/> validates each response, as it does
/// for the writes and errors of all other tests.
/// </summary>
public sealed partial class ResponseTests
{
    private static readonly ApiDescription Api = ApiDescription.Committed;

    /// <summary>Each is sent with the document's example, and creates an object that the demo lacks or keeps only briefly.</summary>
    private static readonly string[] Writes =
    [
        "PUT kv/1", "PUT cache/1", "PUT state/1", "PUT counters/1", "PUT limits/1", "PUT procedures/1", "PUT ledger/accounts/1", "PUT queues/1",
        "PUT workflows/1", "POST queues/1/messages", "POST locks/1/acquire", "POST elections/1/campaign", "POST sessions",
    ];

    private static readonly Dictionary<string, string> Arguments = new()
    {
        ["query"] = "quorate_queue_messages",
        ["expression"] = "quorate_queue_messages > 0",
        ["chunk"] = new('0', 64),
    };

    /// <summary>The demo starts a Redis server if one is installed.</summary>
    [Fact]
    [Trait("Category", "Server")]
    public async Task EveryGet_WithItsRequiredParameters_RespondsAsDescribed()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Demo:Enabled=true", "--Auth:Mode=Tokens", "--Regions:NodesPerRegion=1");
        await Eventually.HoldsAsync(async () => (await cluster.Api.GetAsync("/api/v1/conflicts")).Ok()["items"].GetArrayLength() > 0);
        await Eventually.HoldsAsync(async () => !RedisServer.IsInstalled
            || (await cluster.Api.GetAsync(Routes.Systems)).Ok()["items"].EnumerateArray()
                .Any(system => system.GetProperty("freshness").GetString() == "live"));
        foreach (var (method, path) in Writes.Select(write => write.Split(' ')).Select(words => (words[0], $"/api/v1/{words[1]}")))
        {
            var example = Api.Find(method, path)!.Json.GetProperty("requestBody").GetProperty("content").GetProperty("application/json").GetProperty("example");
            var answer = await cluster.Api.SendAsync(new(method), path, ApiClient.Json(example.GetRawText()));
            Assert.True(answer.Status < HttpStatusCode.MultipleChoices, $"{path}: {answer.Text}");
        }

        // In this order, a list is read before the routes of its items.
        var reads = Api.Operations.Where(operation => operation.Method == "GET").OrderBy(operation => operation.Path, StringComparer.Ordinal).ToArray();
        var (firstItems, unsuccessful) = (new Dictionary<string, JsonElement>(), new List<string>());
        await Assert.AllAsync(reads, async operation =>
        {
            if (operation.Path.EndsWith(":watch", StringComparison.Ordinal))
            {
                await CheckFirstEventAsync(cluster, operation, TargetOf(operation, firstItems));
                return;
            }

            var answer = await cluster.Api.GetAsync(TargetOf(operation, firstItems));
            if (answer.Status != HttpStatusCode.OK)
            {
                var field = answer.Status == HttpStatusCode.BadRequest ? answer["field"].GetString()! : "";
                Assert.DoesNotContain(field, Api.QueryParameters(operation, required: false));
                unsuccessful.Add(operation.Path);
            }
            else if (answer.Text.StartsWith("{\"items\":[{", StringComparison.Ordinal))
            {
                firstItems[$"{operation.Path}/"] = answer["items"][0];
            }
        });

        // Routes that need Byzantine mode, an external system or a short-lived object return an error, which is validated too.
        Assert.True(unsuccessful.Count < reads.Length / 3, string.Join('\n', unsuccessful));
    }

    private static string TargetOf(DescribedOperation operation, Dictionary<string, JsonElement> firstItems)
    {
        var path = Placeholder().Replace(operation.Path, match =>
            firstItems.TryGetValue(operation.Path[..match.Index], out var item)
            && (item.TryGetProperty(match.Groups[1].Value, out var id) || item.TryGetProperty("id", out id) || item.TryGetProperty("name", out id))
                ? Uri.EscapeDataString(id.ToString())
                : ArgumentOf(match.Groups[1].Value));
        return $"{path}?{string.Join('&', Api.QueryParameters(operation, required: true).Select(name => $"{name}={ArgumentOf(name)}"))}";

        static string ArgumentOf(string name) => Uri.EscapeDataString(Arguments.GetValueOrDefault(name, "1"));
    }

    private static async Task CheckFirstEventAsync(ClusterFixture cluster, DescribedOperation operation, string target)
    {
        using var http = new HttpClient { BaseAddress = cluster.Address, DefaultRequestHeaders = { Authorization = new("Bearer", cluster.Token) } };
        using var deadline = new CancellationTokenSource(Eventually.Deadline);
        await using var stream = await http.GetStreamAsync(target, deadline.Token);
        var first = await System.Net.ServerSentEvents.SseParser.Create(stream).EnumerateAsync(deadline.Token).FirstAsync(deadline.Token);
        var content = operation.Json.GetProperty("responses").GetProperty("200").GetProperty("content").GetProperty("text/event-stream");

        Assert.Empty(new SchemaCheck(Api).Errors(content.GetProperty("schema"), JsonElement.Parse(first.Data)));
    }

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Placeholder();
}
