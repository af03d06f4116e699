using System.Net;
using Microsoft.Extensions.Logging.Abstractions;

namespace Quorate.Gateway.Tests.Api.Input;

/// <summary>The rule holds on every path that a request can take to its handler.</summary>
public sealed class InputPathTests
{
    private const string Origin = "https://app.example";

    [Fact]
    [Trait("Category", "Slow")]
    public async Task IgnoredInput_IsCounted_AndItsWarningIsExposedToOtherOrigins()
    {
        await using var cluster = await ClusterFixture.StartAsync($"--Gateway:AllowedOrigins={Origin}");

        var answer = (await cluster.Api.PutAsync(Routes.Key("k") + "?utm=1", """{"value":1,"note":1,"comment":2}""", ("Origin", Origin))).Ok();

        Assert.Equal(2, answer.Headers.Warning.Count);
        Assert.Contains("Warning", answer.Headers.GetValues("Access-Control-Expose-Headers").Single().Split(','));
        var metrics = (await cluster.Api.GetAsync(Routes.Metrics)).Text;
        Assert.Contains("quorate_ignored_input_total{in=\"body\",operation=\"putKey\"} 2\n", metrics, StringComparison.Ordinal);
        Assert.Contains("quorate_ignored_input_total{in=\"query\",operation=\"putKey\"} 1\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task NearMiss_InARequestThatNeedsApproval_OpensNoApproval()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Approvals:Operations=purgeQueue");
        var purge = Routes.Queue("q") + "/purge";

        (await cluster.Api.PostAsync(purge, """{"state":"ready","ids":[1]}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "ids");
        (await cluster.Api.PostAsync(purge + "?dry-run", """{"state":"ready"}"""))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "dry-run");

        Assert.Equal(0, (await cluster.Api.GetAsync(Routes.Approvals)).Ok()["items"].GetArrayLength());
    }

    [Fact]
    public async Task InProcessGateway_AppliesTheRule()
    {
        using var http = InProcessGateway.OpenInMemory(cluster: null, NullLoggerFactory.Instance);

        using var misspelled = await http.PutAsync(Routes.Key("k"), ApiClient.Json("""{"value":1,"ttl":5}"""));
        using var narrowed = await http.DeleteAsync(Routes.Counter("c") + "?dryRun=true");
        using var ignored = await http.PostAsync(Routes.Lock("l") + "/acquire", ApiClient.Json("""{"owner":"me","note":1}"""));

        Assert.Equal(HttpStatusCode.BadRequest, misspelled.StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, narrowed.StatusCode);
        Assert.Equal(HttpStatusCode.OK, ignored.StatusCode);
        Assert.Equal("\"Ignored members: note\"", Assert.Single(ignored.Headers.Warning).Text);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Request_ForAnotherRegion_IsCheckedAndWarnedOfOnce()
    {
        var (eu, us) = (FreePort.Next(), FreePort.Next());
        await using var first = await StartAsync("eu", eu, "us", us);
        await using var second = await StartAsync("us", us, "eu", eu);
        var key = Routes.Key("k") + "?region=us";

        (await first.Api.PutAsync(key, """{"value":1,"ttl":5}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "ttl");
        Assert.Single((await first.Api.PutAsync(key, """{"value":1,"note":5}""")).Ok().Headers.Warning);

        var all = (await first.Api.SendAsync(HttpMethod.Get, Routes.Kv + "?region=all", null, ("Prefer", "handling=strict"))).Ok();
        Assert.Empty(all.Headers.Warning);

        static Task<ClusterFixture> StartAsync(string self, int listen, string other, int peer) => ClusterFixture.StartAsync(
            "--Cluster:Embedded:Nodes=1", $"--Regions:Self={self}", $"--Regions:Listen=127.0.0.1:{listen}", $"--Regions:Peers={other}=http://127.0.0.1:{peer}",
            "--Regions:Coordinator=eu", "--Regions:Secret=a shared secret");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task ReadReplica_AppliesTheRule()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        var directory = Directory.CreateTempSubdirectory("quorate-follower-");
        try
        {
            await using var replica = await Processes.FollowerProcess.StartAsync(cluster.Address, "replica", directory.FullName);

            (await replica.Api.GetAsync(Routes.Collections + "?prefixes=a")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "prefixes");
            Assert.Single((await replica.Api.GetAsync(Routes.Collections + "?prefix=a&utm=1")).Ok().Headers.Warning);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
