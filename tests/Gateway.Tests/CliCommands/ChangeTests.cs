using Quorate.Cli;
using Quorate.Client;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>A command changes only what it names.</summary>
[Collection(ClusterCollection.Name)]
public sealed class ChangeTests(ClusterFixture cluster) : IDisposable
{
    private readonly Shell _shell = new(cluster);

    public void Dispose() => _shell.Dispose();

    [Fact]
    public async Task QueueCreate_OnAnExistingQueue_KeepsTheOtherSettings()
    {
        const string Settings = """{"maxDeliveries":7,"visibilityMs":1234,"maxLength":10,"maxBytes":4096,"overflow":"dropOldest","dedupWindowMs":0,"retryDelayMs":6,"maxRetryDelayMs":8}""";
        (await cluster.Api.PutAsync(Routes.Queue("cli-kept"), Settings)).Ok();

        (await cluster.QuorateAsync("queue create cli-kept")).Succeeded();
        Assert.Equal(Settings, (await cluster.Api.GetAsync(Routes.Queue("cli-kept")))["configuration"].GetRawText());

        (await cluster.QuorateAsync("queue create cli-kept --max-deliveries 50")).Succeeded();
        Assert.Equal(Settings.Replace(":7,", ":50,"), (await cluster.Api.GetAsync(Routes.Queue("cli-kept")))["configuration"].GetRawText());
    }

    [Fact]
    public async Task LedgerAndProcedurePut_KeepWhatIsNotNamed()
    {
        (await cluster.Api.PutAsync(Routes.LedgerAccount("kept-bank"), """{"issuer":true}""")).Ok();
        (await cluster.Api.PutAsync(Routes.LedgerAccount("kept-team"), """{"lowBalance":7}""")).Ok();
        (await cluster.Api.PutAsync(Routes.LedgerMeter("kept/"), """{"account":"kept-team","to":"kept-bank","areas":["queues"]}""")).Ok();
        (await Procedures.ProcedureApi.StoreAsync(cluster.Api, "kept", "", new AccessGrant(AccessAreas.Keys, AccessLevels.Read, "kept/"))).Ok();

        var source = Path.Combine(_shell.Home, "kept.js");
        await File.WriteAllTextAsync(source, "function run() {}");

        var outcome = await cluster.QuorateAsync($"""
            ledger meter put kept/ kept-team kept-bank --price 4 -o json
            ledger meter put kept/ kept-team --area events -o json
            ledger put kept-bank -o json
            ledger put kept-bank --no-issuer -o json
            ledger put kept-team -o json
            ledger put kept-team --default-low-balance -o json
            procedure put kept '{source}'
            procedure put kept '{source}' --no-grants
            """);

        string[] expected =
        [
            """ "pricePerByte":4,"areas":["queues"] """, """ "to":"kept-bank","pricePerByte":4,"areas":["events"] """,
            """ "issuer":true """, """ "issuer":false """, """ "lowBalance":7 """, """ "lowBalance":null """,
        ];
        Assert.All(expected, (part, line) => Assert.Contains(part.Trim(), outcome.Succeeded().Split('\n')[line]));
        Assert.Contains("remains an issuer", outcome.Errors);
        Assert.Equal(
            ["--area queues.", "--price 4.", "--low-balance 7."],
            outcome.Errors.Split('\n').Select(line => line.Split("Settings kept: ")).Where(parts => parts.Length > 1)
                .Select(parts => parts[1]));
        Assert.Contains("keeps its grants", outcome.Errors);
        Assert.Single(outcome.Errors.Split('\n'), line => line.Contains("keeps its grants"));
        var versions = (await cluster.Api.GetAsync(Routes.Procedure("kept") + "/versions"))["items"];
        Assert.Equal([0, 1, 1], versions.EnumerateArray().Select(version => version.GetProperty("grants").GetArrayLength()));
    }

    [Theory]
    [InlineData("rollback $key", 1, null, false)]
    [InlineData("put $key 3\nkv rollback $key", 2, 600_000L, true)]
    [InlineData("put $key 3", 3, 600_000L, true)]
    [InlineData("put $key 3 --ttl 1h", 3, 3_600_000L, true)]
    [InlineData("put $key 3 --no-ttl", 3, null, true)]
    [InlineData("put $key 3 --no-session", 3, 600_000L, false)]
    public async Task Write_KeepsTheTtlAndSession_UnlessNamed(string command, int value, long? ttlMs, bool hasSession)
    {
        var key = $"cli-{Guid.NewGuid():N}";
        var session = (await cluster.Api.PostAsync(Routes.Sessions, """{"ttlMs":600000}"""))["id"].GetString();
        (await cluster.Api.PutAsync(Routes.Key(key), """{"value":1}""")).Ok();
        (await cluster.Api.PutAsync(Routes.Key(key), $$"""{"value":2,"ttlMs":600000,"sessionId":"{{session}}"}""")).Ok();

        var outcome = await cluster.QuorateAsync($"kv {command.Replace("$key", key)}");

        outcome.Succeeded();
        Assert.Equal(hasSession && command.Contains("rollback"), outcome.Errors.Contains("will expire with it. 'kv put"));
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var stored = await new QuorateClient(http).GetKeyAsync(key);
        await cluster.Api.DeleteAsync(Routes.Key(key));
        await cluster.Api.DeleteAsync($"{Routes.Sessions}/{session}");
        Assert.Equal((value, hasSession ? session : null), (stored.Value!.Value.GetInt32(), stored.SessionId));
        Assert.InRange(stored.ExpiresInMs ?? 0, ttlMs / 2 ?? 0, ttlMs ?? 0);
    }

    [Fact]
    public async Task Put_WhenAnotherClientSetsATtlMeanwhile_KeepsThatTtl()
    {
        var path = Routes.Key("cli-race");
        (await cluster.Api.PutAsync(path, """{"value":1}""")).Ok();
        var interference = new BeforeFirstPut(() => cluster.Api.PutAsync(path, """{"value":2,"ttlMs":600000}"""));
        using var http = new HttpClient(interference) { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);

        await new KeyWriter(client, "cli-race", Reason: null).WriteAsync(JsonText.Parse("3", isString: false), ifRevision: null, default);

        var stored = await client.GetKeyAsync("cli-race");
        await client.DeleteKeyAsync("cli-race");
        Assert.Equal(3, stored.Value!.Value.GetInt32());
        Assert.NotNull(stored.ExpiresInMs);
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Logins_InParallel_KeepEveryContext_AndUnknownMembers()
    {
        var file = Path.Combine(_shell.Home, "contexts.json");
        await File.WriteAllTextAsync(file, """{"all":{"127.0.0.1":{"url":"http://127.0.0.1:1","note":"mine"}},"theme":"dark"}""");

        var script = """for name in a b c; do echo t | quorate login $QUORATE_URL --name $name & done; echo t | quorate login $QUORATE_URL; wait""";
        (await _shell.RunAsync(script)).Succeeded();

        var saved = System.Text.Json.JsonElement.Parse(await File.ReadAllTextAsync(file));
        Assert.Equal(["127.0.0.1", cluster.Address.Authority, "a", "b", "c"], saved.GetProperty("all").EnumerateObject().Select(each => each.Name).ToArray());
        Assert.Equal("mine", saved.GetProperty("all").GetProperty("127.0.0.1").GetProperty("note").GetString());
        Assert.Equal("dark", saved.GetProperty("theme").GetString());
    }

    private sealed class BeforeFirstPut(Func<Task> interfere) : DelegatingHandler(new SocketsHttpHandler())
    {
        private int _puts;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await (request.Method == HttpMethod.Put && _puts++ == 0 ? interfere() : Task.CompletedTask);
            return await base.SendAsync(request, cancellationToken);
        }
    }
}
