using System.Text.Json;
using Microsoft.Data.Sqlite;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Gateway.Operations.Archive.Sqlite;
using Quorate.Node.Tests.Golden;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Stored;

namespace Quorate.Gateway.Tests.Compatibility.Behavior;

/// <summary>
/// Today's gateway runs on the data of each release, beside a Redis with the same contents, and does what that release did.
/// tests/Node.Tests/Golden/writer/behavior.py shows what the data contains.
/// </summary>
public sealed class ReleasedBehaviorTests
{
    private const string DataSet = "behavior";

    [RedisFact]
    public Task Version020() => AssertSameBehaviorAsync("0.2-82403acc");

    [RedisFact]
    public Task Version030() => AssertSameBehaviorAsync("0.3-0270a721");

    [RedisFact]
    public Task Version040() => AssertSameBehaviorAsync("0.4-22a2c2c8");

    [RedisFact]
    public Task Version050() => AssertSameBehaviorAsync("0.5-22b8693e");

    [RedisFact]
    public Task Version060() => AssertSameBehaviorAsync("0.6-e8fe9002");

    [RedisFact]
    public Task Version070() => AssertSameBehaviorAsync("0.7-58568ef5");

    [RedisFact]
    public Task Version080() => AssertSameBehaviorAsync("0.8-ffe40aa3");

    [RedisFact]
    public Task Version090() => AssertSameBehaviorAsync("0.9-3e7beacd");

    [Theory]
    [InlineData("0.7-58568ef5")]
    [InlineData("0.8-ffe40aa3")]
    [InlineData("0.9-3e7beacd")]
    public async Task ReadingsInTheArchiveAndItsBuffer_AreCharted(string release)
    {
        const string Recording = "readings-history.json";
        await using var data = new ReleasedData(release, "readings");
        var gateway = await data.StartAsync(
            data.Unpack("readings"), "--Cluster:Embedded:Nodes=1", "--Archive:IntervalMs=200");
        await gateway.AwaitQuorumAsync();
        var api = gateway.Api(data.Token("admin"));

        // The buffer is written in order, so its earlier batches precede this annotation.
        await api.PostAsync(Routes.Annotations, """{"text": "reopened"}""");
        await Eventually.HoldsAsync(async () => (await api.GetAsync(Routes.Annotations)).Text.Contains("reopened"));

        data.AssertSame(Recording, await data.ReplayAsync(Recording, api));
    }

    [Fact]
    public async Task Version090_ChecksumsOfBlocks_AreVerified()
    {
        await using var data = new ReleasedData("0.9-3e7beacd", "readings");
        var file = SqliteArchive.FileIn(Path.Combine(data.Unpack("readings"), "archive"));

        var blocks = await ColumnAsync<byte[]>(file, "SELECT data FROM blocks");

        Assert.NotEmpty(await ColumnAsync<long>(file, "SELECT step FROM blocks WHERE step > 0"));
        foreach (var block in blocks)
        {
            Assert.NotEmpty(Bundle.Unpack(block).ToList());
            block[^1] ^= 1;
            Assert.Throws<InvalidDataException>(() => Bundle.Unpack(block).ToList());
        }
    }

    /// <summary>A clock that began anew would start at the last batch, or follow the wall clock.</summary>
    [Fact]
    public async Task Version090_RetentionClocksOfTheArchive_Continue()
    {
        const string Clocks = "SELECT value FROM positions WHERE name LIKE 'fence retention % now' ORDER BY name";
        await using var data = new ReleasedData("0.9-3e7beacd", "readings");
        var directory = Path.Combine(data.Unpack("readings"), "archive");
        var file = SqliteArchive.FileIn(directory);
        var stored = await ColumnAsync<long>(file, Clocks);
        var options = new ArchiveOptions(true, directory, null, 0, default, 30, false);
        var nextYear = data.Facts.GetProperty("writtenAt").GetDateTimeOffset().AddYears(1);

        using (var store = new ArchiveStore(options, TimeProvider.System))
        {
            await store.UseAsync(
                async (database, cancel) =>
                {
                    await database.PruneAsync(nextYear, TimeSpan.FromSeconds(1), options.Days, cancel);
                    return true;
                },
                Eventually.Deadline,
                default);
        }

        Assert.NotEmpty(stored);
        Assert.Equal(stored.Select(ms => ms + 1000), await ColumnAsync<long>(file, Clocks));
    }

    /// <summary>No response shows these members, and a gateway that cannot read them notifies again.</summary>
    [Fact]
    public async Task Version060_Grades_AreRead()
    {
        await using var data = new ReleasedData("0.6-e8fe9002", DataSet);
        var (state, _) = GoldenData.Open(Path.Combine(data.Unpack(DataSet), "n1"));

        var alert = Read<AlertRecord>(RecordBudget.Alerts).Single(each => each.View.Rule == "raised");
        Assert.Equal([ProblemSeverities.Warning], alert.EarlierGrades!);
        Assert.Equal([ProblemSeverities.Warning, ProblemSeverities.Critical], alert.Sent!["golden"]);
        Assert.NotNull(alert.RaisedAt);
        Assert.NotNull(alert.Condition);

        IEnumerable<T> Read<T>(RecordLimit store) => state.GatewayRecords.Range(store.Prefix)
            .Select(record => JsonSerializer.Deserialize<T>(record.Value.Span, StoredJson.Options)!);
    }

    private static async Task AssertSameBehaviorAsync(string release)
    {
        await using var data = new ReleasedData(release, DataSet);
        await using var redis = await RedisServer.StartAsync();
        foreach (var command in data.Facts.GetProperty("redis").Deserialize<string[][]>()!)
        {
            await redis.ExecuteAsync(command[0], [.. command.Skip(1)]);
        }

        var system = $"--Systems:cache=redis://{redis.Address}?{data.Facts.GetProperty("options")}";
        var gateway = await data.StartAsync(data.Unpack(DataSet), "--Cluster:Embedded:Nodes=1", "--Archive:Enabled=false",
            system);
        await gateway.AwaitQuorumAsync();
        var api = gateway.Api(data.Token("admin"));

        await AssertRulesFireAsync(data.Facts, api);
        await AssertChangedRulesAsync(data.Facts, api);
        data.AssertSame("behavior-responses.json", await data.ReplayAsync("behavior-responses.json", api));
        await AssertSameResponsesAsync(data.Facts.GetProperty("calls"), api, "revision");

        // The release has applied these writes, so their idempotency keys must keep them from this Redis.
        await AssertSameResponsesAsync(data.Facts.GetProperty("writes"), api);
        Assert.Equal(0, (int)await redis.ExecuteAsync("EXISTS", "produced"));
        Assert.Equal(2, (int)await redis.ExecuteAsync("LLEN", "orders"));
    }

    private static async Task<List<T>> ColumnAsync<T>(string sqliteFile, string query)
    {
        await using var connection = new SqliteConnection($"Data Source={sqliteFile};Pooling=false");
        await connection.OpenAsync();
        await using var command = new SqliteCommand(query, connection);
        await using var rows = await command.ExecuteReaderAsync();
        List<T> values = [];
        while (await rows.ReadAsync())
        {
            values.Add(await rows.GetFieldValueAsync<T>(0));
        }

        return values;
    }

    private static string[] TextsOf(JsonElement list) => list.Deserialize<string[]>()!;

    private static Task AssertRulesFireAsync(JsonElement facts, ApiClient api) => Eventually.HoldsAsync(async () =>
    {
        var alerts = (await api.GetAsync(Routes.Alerts)).Ok().Json.Deserialize<Page<AlertView>>(ContractJson.Options)!.Items;
        var firing = alerts.Where(alert => alert is { State: AlertStates.Firing, Problem.Kind: ProblemKinds.Custom });
        return firing.Select(alert => alert.Rule).Order().SequenceEqual(TextsOf(facts.GetProperty("firing")).Order());
    });

    /// <summary>The replay omits built-in rules, and with them the overrides that exist since 0.9.0.</summary>
    private static async Task AssertChangedRulesAsync(JsonElement facts, ApiClient api)
    {
        if (!facts.TryGetProperty("changedRules", out var recorded))
        {
            return;
        }

        var today = (await api.GetAsync(Routes.AlertRules)).Ok()["items"].EnumerateArray()
            .ToDictionary(rule => rule.GetProperty("name").GetString()!);

        Assert.NotEmpty(recorded.EnumerateObject());
        StoredFacts.AssertKept(JsonSerializer.Serialize(recorded), JsonSerializer.Serialize(today));
    }

    /// <param name="varying">The member of the responses that differs for each request.</param>
    private static async Task AssertSameResponsesAsync(JsonElement requests, ApiClient api, string? varying = null)
    {
        foreach (var request in requests.EnumerateArray())
        {
            (string, string)[] headers = request.GetProperty("key").GetString() is { } key
                ? [(Headers.IdempotencyKey, key), ("X-Reason", "golden")]
                : [];
            var expected = request.GetProperty("response").EnumerateObject().Where(member => member.Name != varying)
                .ToDictionary(member => member.Name, member => member.Value);

            var answer = await api.PostAsync(request.GetProperty("path").GetString()!, request.GetProperty("body")
                .GetString()!, headers);

            StoredFacts.AssertKept(JsonSerializer.Serialize(expected), JsonSerializer.Serialize(answer.Ok().Json));
        }
    }
}
