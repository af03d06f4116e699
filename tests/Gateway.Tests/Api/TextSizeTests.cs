using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Tests.Api.OpenApi;

namespace Quorate.Gateway.Tests.Api;

/// <summary>A stored value returns with the bytes that were sent, so it can be written back.</summary>
[Collection(ClusterCollection.Name)]
public sealed class TextSizeTests(ClusterFixture cluster)
{
    /// <summary>Characters that one of the framework's encoders escapes, and an escape that it would decode.</summary>
    private const string Value = """{"ключ":"ж锁😀<+>'\"\u00fc"}""";

    /// <summary>
    /// Operations whose values other tests cover, because they need a second region or an attached system.
    /// </summary>
    private static readonly string[] Elsewhere = ["/api/v1/conflicts/", "/api/v1/systems/", "/api/v1/consortium/"];

    /// <summary>
    /// Each write, followed by the requests that must return its value. <c>N</c> is the name, and <c>V</c> the value.
    /// </summary>
    private static readonly string[][] Cases =
    [
        ["""PUT kv/N {"value":V}""", "GET kv/N", "GET kv?prefix=N", "GET kv/N/history", """POST batch {"operations":[{"op":"get","key":"N"}]}"""],
        ["""PUT cache/N {"value":V}""", "GET cache/N"],
        ["""PUT state/N {"value":V}""", "GET state/N"],
        ["""POST txn {"then":[{"op":"put","key":"N","value":V}]}""", """POST txn {"then":[{"op":"get","key":"N"}]}"""],
        ["""POST batch {"operations":[{"op":"put","key":"N","value":V}]}""", "GET kv/N"],
        ["""PUT collections/N/docs/k {"value":V}""", "GET collections/N/docs/k", "GET collections/N/docs", "GET collections/N/changes"],
        ["""POST queues/N/messages {"messages":[{"body":V}]}""", "GET queues/N/messages?state=ready", "POST queues/N/dequeue {}"],
        ["""POST events/N {"payload":V}""", "GET events?pattern=N"],
        ["""POST elections/N/campaign {"candidate":"a","value":V}""", "GET elections/N"],
        ["""POST elections/N/proclaim {"candidate":"b","fencingToken":T,"value":V}""", "GET elections/N"],
        ["""POST workflows/N/runs {"id":"new","input":V}""", "GET workflows/N/runs/new", """POST task-queues/N/take {"worker":"w"}"""],
        ["""POST workflows/N/runs/r/signals/wait {"payload":V}""", "GET workflows/N/runs/r"],
        ["""POST task-queues/N/complete {"fencingToken":T,"output":V}""", "GET workflows/N/runs/r"],
        ["""POST proposals {"subject":"N","voters":["a"],"payload":V}""", "GET proposals/T"],
        ["""POST procedures/N/call {"args":V}""", "GET kv/N"],
        ["""POST procedures/N/dry-run {"args":V}"""],
    ];

    private readonly string _name = $"text{Guid.NewGuid():N}";
    private long _token;

    public static TheoryData<int> Numbers => [.. Enumerable.Range(0, Cases.Length)];

    [Theory]
    [MemberData(nameof(Numbers))]
    public async Task Value_ReturnsWithItsOwnBytes(int number)
    {
        var write = Cases[number][0];
        await PrepareAsync(write);

        // A script parses its arguments, so it returns the character and not its escape.
        var expected = write.Contains("procedures/") ? Value.Replace(@"\u00fc", "ü") : Value;
        var written = await SendAsync(write);
        if (write.StartsWith("POST proposals", StringComparison.Ordinal))
        {
            _token = written["id"].GetInt64();
        }

        if (Cases[number].Length == 1)
        {
            Assert.Contains(expected, written.Text);
        }

        foreach (var read in Cases[number].Skip(1))
        {
            Assert.Contains(expected, (await SendAsync(read)).Text);
        }
    }

    [Fact]
    public void Cases_CoverEveryOperationThatTakesAValue()
    {
        var api = ApiDescription.Committed;
        var covered = Cases.Select(steps => steps[0].Split(' ')).Select(
            write => api.Find(write[0], $"{Routes.Api}/{write[1]}")!.Name);
        var takingValues = api.Operations
            .Where(operation => !Elsewhere.Any(prefix => operation.Path.StartsWith(prefix, StringComparison.Ordinal)))
            .Where(operation => operation.Json.TryGetProperty("requestBody", out var body) && HasValue(api, body, []));

        Assert.Empty(takingValues.Select(operation => operation.Name).Except(covered));
    }

    [Fact]
    public async Task LargeDocument_ThatTheClientHasRead_CanBeWrittenBack()
    {
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);
        await client.CreateCollectionAsync(_name);
        var value = JsonElement.Parse($"\"{string.Concat(Enumerable.Repeat("ж😀", 100_000))}\"");
        await client.PutDocumentAsync(_name, "k", value);

        var read = await client.GetDocumentAsync(_name, "k");
        await client.PutDocumentAsync(_name, "k", read.Value!.Value);

        Assert.Equal(600_002, (await client.GetDocumentAsync(_name, "k")).Size);
    }

    [Fact]
    public void Text_IsEscapedOnlyAsJsonRequires()
    {
        var options = ContractJson.ConfigureUnescaped(new());

        Assert.Equal("\"ж😀<\\\"😀\\n\"", JsonSerializer.Serialize("ж😀<\"😀\n", options));
        Assert.Equal("😀\uFFFDa", JsonSerializer.Deserialize<string>(JsonSerializer.Serialize("😀\uD83Da", options)));
    }

    /// <summary>The document describes any JSON value as null or anything else.</summary>
    private static bool HasValue(ApiDescription api, JsonElement part, HashSet<string> visited)
    {
        if (part.ValueKind == JsonValueKind.Array)
        {
            return part.EnumerateArray().Any(item => HasValue(api, item, visited));
        }

        if (part.ValueKind != JsonValueKind.Object)
        {
            return false;
        }

        if (part.TryGetProperty("$ref", out var reference))
        {
            return visited.Add(reference.GetString()!) && HasValue(api, api.Resolve(part), visited);
        }

        return part.TryGetProperty("not", out _)
            || part.EnumerateObject().Any(member => HasValue(api, member.Value, visited));
    }

    private async Task PrepareAsync(string write)
    {
        if (write.Contains("collections/"))
        {
            await SendAsync("""POST collections {"name":"N"}""");
        }
        else if (write.Contains("procedures/"))
        {
            const string Source = "function run(tx, args) { tx.put('N', args); return args; }";
            await SendAsync($$"""PUT procedures/N {"source":"{{Source}}"}""");
        }
        else if (write.Contains("/proclaim"))
        {
            _token = (await SendAsync("""POST elections/N/campaign {"candidate":"b"}"""))["fencingToken"].GetInt64();
        }
        else if (write.Contains("workflows/") || write.Contains("task-queues/"))
        {
            await SendAsync("""PUT workflows/N {"steps":[{"name":"work"},{"name":"wait","kind":"signal"}]}""");
            await SendAsync("""POST workflows/N/runs {"id":"r"}""");
            var task = (await SendAsync("""POST task-queues/N/take {"worker":"w"}"""))["task"];
            _token = task.GetProperty("fencingToken").GetInt64();
        }
        else if (write.Contains("queues/"))
        {
            await SendAsync("PUT queues/N {}");
        }
    }

    private async Task<Answer> SendAsync(string request)
    {
        var parts = request.Split(' ', 2);
        var filled = parts[1].Replace("N", _name).Replace(":T", $":{_token}").Replace("/T", $"/{_token}").Replace(":V", $":{Value}");
        var target = filled.Split(' ', 2);
        var body = target.Length == 1 ? null : ApiClient.Json(target[1]);
        var answer = await cluster.Api.SendAsync(new HttpMethod(parts[0]), $"{Routes.Api}/{target[0]}", body);
        Assert.True(answer.Status < HttpStatusCode.MultipleChoices, $"{request}: {answer.Text}");
        return answer;
    }
}
