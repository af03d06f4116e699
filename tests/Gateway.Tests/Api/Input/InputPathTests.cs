using System.Net;
using Microsoft.Extensions.Logging.Abstractions;

namespace Quorate.Gateway.Tests.Api.Input;

/// <summary>The rule holds on every path that a request can take to its handler.</summary>
public sealed class InputPathTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task UnknownName_InARequestThatNeedsApproval_OpensNoApproval()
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
        using var unknown = await http.PostAsync(Routes.Lock("l") + "/acquire", ApiClient.Json("""{"owner":"me","note":1}"""));

        Assert.Equal(HttpStatusCode.BadRequest, misspelled.StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, narrowed.StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, unknown.StatusCode);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Request_ForAnotherRegion_IsChecked()
    {
        var (eu, us) = (FreePort.Next(), FreePort.Next());
        await using var first = await StartAsync("eu", eu, "us", us);
        await using var second = await StartAsync("us", us, "eu", eu);
        var key = Routes.Key("k") + "?region=us";

        (await first.Api.PutAsync(key, """{"value":1,"ttl":5}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "ttl");
        (await first.Api.PutAsync(key, """{"value":1}""")).Ok();
        (await first.Api.GetAsync(Routes.Kv + "?region=all")).Ok();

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
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
