using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Kv;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Node.Access;

namespace Quorate.Gateway.Tests.Live;

/// <summary>Following with nothing but HTTP, as curl, Python and a browser's EventSource do.</summary>
[Collection(ClusterCollection.Name)]
public sealed class WatchTests(ClusterFixture cluster)
{
    private readonly string _prefix = $"watch-{Guid.NewGuid():N}/";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Keys_CutOffAndResumed_TellsEveryChangeOnce(bool byHeader)
    {
        await PutAsync("a", 0);
        string id;
        using (var first = await OpenAsync($"{Routes.WatchKeys}?prefix={_prefix}"))
        {
            var snapshot = await first.NextAsync();
            Assert.Equal("snapshot", snapshot.Data.GetProperty("kind").GetString());
            Assert.Equal(1, snapshot.Data.GetProperty("payload").GetProperty("total").GetInt32());

            await PutAsync("a", 1);
            var change = await first.NextAsync();
            Assert.Equal([("a", 1)], Changes(change.Data));
            id = change.Id!;
        }

        await PutAsync("a", 2);
        await PutAsync("b", 3);
        using var second = byHeader
            ? await OpenAsync($"{Routes.WatchKeys}?prefix={_prefix}&after=1", id)
            : await OpenAsync($"{Routes.WatchKeys}?prefix={_prefix}&after={id}");

        Assert.Equal([("a", 2), ("b", 3)], Changes((await second.NextAsync()).Data));
    }

    [Fact]
    public async Task Keys_AfterMoreUnrelatedChangesThanAreRetained_MissNothing()
    {
        using var watch = await OpenAsync($"{Routes.WatchKeys}?prefix={_prefix}");
        await watch.NextAsync();
        var unrelated = new KvPut($"unrelated/{_prefix}", null, null, "1"u8.ToArray());
        var batch = new Batch([.. Enumerable.Repeat(unrelated, 1000)]);
        for (var changes = 0; changes <= KvChangeLog.Capacity; changes += 1000)
        {
            await cluster.Cluster.ExecuteAsync(batch, WriteOptions.None, CancellationToken.None);
        }

        await PutAsync("a", 1);

        Assert.Equal([("a", 1)], Changes((await watch.NextAsync()).Data));
    }

    [Fact]
    public async Task Events_ThatMatch_AreToldInOrder()
    {
        var topic = _prefix.Replace("/", "", StringComparison.Ordinal);
        using var watch = await OpenAsync($"{Routes.WatchEvents}?pattern={topic}.*");
        Assert.Equal("snapshot", (await watch.NextAsync()).Data.GetProperty("kind").GetString());

        (await cluster.Api.PostAsync(Routes.EventsOf("elsewhere"), """{"payload":0}""")).Ok();
        var published = (await cluster.Api.PostAsync(Routes.EventsOf($"{topic}.made"), """{"payload":1}""")).Ok();

        var told = await watch.NextAsync();
        Assert.Equal(published["id"].GetInt64(), Assert.Single(told.Data.GetProperty("payload").GetProperty("events").EnumerateArray()).GetProperty("id").GetInt64());
    }

    [Fact]
    public async Task Locks_AndCluster_AreFollowedToo()
    {
        using var nodes = await OpenAsync(Routes.WatchCluster);
        Assert.Equal(3, (await nodes.NextAsync()).Data.GetProperty("payload").GetProperty("nodes").GetArrayLength());

        using var locks = await OpenAsync(Routes.WatchLocks);
        await locks.NextAsync();
        (await cluster.Api.PostAsync($"{Routes.Lock(_prefix)}/acquire", """{"owner":"me"}""")).Ok();
        JsonElement items;
        do
        {
            items = (await locks.NextAsync()).Data.GetProperty("payload").GetProperty("items");
        }
        while (!items.EnumerateArray().Any(item => item.GetProperty("name").GetString() == _prefix));
    }

    [Theory]
    [InlineData($"{Routes.WatchKeys}?after=yesterday", "after")]
    [InlineData($"{Routes.WatchEvents}?pattern=a..b", "pattern")]
    public async Task Watch_OfNothingThatCanBe_IsRefused(string path, string field) =>
        (await cluster.Api.GetAsync(path)).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    [ServerFact("curl")]
    public async Task Curl_Follows()
    {
        using var curl = Process.Start(new ProcessStartInfo("curl", ["-sN", new Uri(cluster.Address, $"{Routes.WatchKeys}?prefix={_prefix}").ToString()]) { RedirectStandardOutput = true })!;
        try
        {
            using var stream = new EventReader(curl.StandardOutput, null);
            Assert.Equal("snapshot", (await stream.NextAsync()).Data.GetProperty("kind").GetString());
            await PutAsync("a", 1);
            Assert.Equal([("a", 1)], Changes((await stream.NextAsync()).Data));
        }
        finally
        {
            curl.Kill();
        }
    }

    private async Task PutAsync(string key, int value) => (await cluster.Api.PutAsync(Routes.Key(_prefix + key), $$"""{"value":{{value}}}""")).Ok();

    private IEnumerable<(string, int)> Changes(JsonElement message) => message.GetProperty("payload").GetProperty("changes").EnumerateArray()
        .Select(change => (change.GetProperty("key").GetString()![_prefix.Length..], change.GetProperty("item").GetProperty("value").GetInt32()));

    private async Task<EventReader> OpenAsync(string path, string? lastEventId = null)
    {
        var http = new HttpClient { BaseAddress = cluster.Address };
        if (lastEventId is not null)
        {
            http.DefaultRequestHeaders.Add("Last-Event-ID", lastEventId);
        }

        return new EventReader(new StreamReader(await http.GetStreamAsync(path)), http);
    }

    private sealed class EventReader(StreamReader lines, HttpClient? http) : IDisposable
    {
        private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

        /// <summary>The next event with data.</summary>
        public async Task<(string? Id, JsonElement Data)> NextAsync()
        {
            string? id = null;
            while (await lines.ReadLineAsync().WaitAsync(Limit) is { } line)
            {
                if (line.StartsWith("id: ", StringComparison.Ordinal))
                {
                    id = line[4..];
                }
                else if (line.StartsWith("data: ", StringComparison.Ordinal))
                {
                    return (id, JsonElement.Parse(line[6..]));
                }
            }

            throw new EndOfStreamException();
        }

        public void Dispose()
        {
            lines.Dispose();
            http?.Dispose();
        }
    }
}
