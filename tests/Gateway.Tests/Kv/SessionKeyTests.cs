using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorate.Client;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Kv;

/// <summary>Keys that end with a session.</summary>
[Collection(ClusterCollection.Name)]
public sealed partial class SessionKeyTests(ClusterFixture cluster)
{
    private readonly string _key = $"session-{Guid.NewGuid():N}/1";
    private readonly QuorateClient _client = new(new HttpClient { BaseAddress = cluster.Address });

    [Fact]
    public async Task Key_OfASession_SaysSoAndEndsWithIt()
    {
        var session = await _client.OpenSessionAsync(new());
        await _client.PutKeyAsync(_key, JsonSerializer.SerializeToElement(1), sessionId: session.Id);
        Assert.Equal(session.Id, (await _client.GetKeyAsync(_key)).SessionId);
        Assert.Equal(session.Id, Assert.Single((await _client.ListKeysAsync(_key)).Items).SessionId);

        await _client.CloseSessionAsync(session.Id);

        (await cluster.Api.GetAsync(Routes.Key(_key))).Problem(HttpStatusCode.NotFound, ErrorCodes.KeyNotFound);
        var end = (await _client.GetKeyHistoryAsync(_key)).Items[0];
        Assert.Equal((KeyChangeKinds.Deleted, $"session {session.Id} ended"), (end.Change, end.Reason));
    }

    [Fact]
    public async Task Put_InABatchAndATransaction_BelongsToTheSession()
    {
        var session = await _client.OpenSessionAsync(new());
        var put = new Operation.Put(_key, JsonSerializer.SerializeToElement(1), SessionId: session.Id);
        await _client.RunTransactionAsync(new(Then: [put]));
        Assert.True(Assert.Single((await _client.RunBatchAsync(new([put with { Key = _key + "b" }]))).Results).Ok);

        await _client.CloseSessionAsync(session.Id);

        Assert.Empty((await _client.ListKeysAsync(_key)).Items);
        Assert.Equal(ErrorCodes.SessionNotFound, Assert.Single((await _client.RunBatchAsync(new([put]))).Results).Code);
        Assert.Equal(ErrorCodes.SessionNotFound, (await Assert.ThrowsAsync<QuorateException>(() => _client.RunTransactionAsync(new(Then: [put])))).Code);
        Assert.Equal(ErrorCodes.SessionNotFound, (await Assert.ThrowsAsync<QuorateException>(() => _client.PutKeyAsync(_key, put.Value, sessionId: "never"))).Code);
    }

    /// <summary>Sends the requests of the recipe in docs/guides/keys.md as they stand there, and looks for what it promises.</summary>
    [Fact]
    public async Task Recipe_ServiceDiscovery_DoesWhatItSays()
    {
        var recipe = Recipe().Match(await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "docs/guides/keys.md"))).Value;
        var session = "";
        var steps = Request().Matches(recipe);
        Assert.Equal(5, steps.Count);
        foreach (Match step in steps)
        {
            var (method, path, body) = (step.Groups[1].Value, step.Groups[2].Value.Replace("SESSION", session, StringComparison.Ordinal), step.Groups[3].Value);
            using var request = new HttpRequestMessage(new HttpMethod(method), path)
            {
                Content = body.Length == 0 ? null : new StringContent(body.Replace("SESSION", session, StringComparison.Ordinal), new System.Net.Http.Headers.MediaTypeHeaderValue("application/json")),
            };
            using var http = new HttpClient { BaseAddress = cluster.Address };
            using var response = await http.SendAsync(request);
            Assert.True(response.IsSuccessStatusCode, $"{step.Value}: {response.StatusCode}");
            var answer = await response.Content.ReadAsStringAsync();
            session = path == Routes.Sessions ? JsonDocument.Parse(answer).RootElement.GetProperty("id").GetString()! : session;
            if (method == "GET")
            {
                Assert.Equal("10.0.0.7:8080", JsonDocument.Parse(answer).RootElement.GetProperty("items")[0].GetProperty("value").GetProperty("address").GetString());
            }
        }

        Assert.Empty((await _client.ListKeysAsync("services/web/")).Items);
    }

    [GeneratedRegex(@"### Recipe: service discovery.*?(?=\n##)", RegexOptions.Singleline)]
    private static partial Regex Recipe();

    [GeneratedRegex(@"^(GET|PUT|POST|DELETE) (\S+) ?(\{.*\})?$", RegexOptions.Multiline)]
    private static partial Regex Request();
}
