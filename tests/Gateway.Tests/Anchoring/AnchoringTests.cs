using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Quorate.Gateway.Consortium.Anchoring;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Anchoring;

public sealed class AnchoringTests
{
    private const string Credential = "t0psecret";

    [OptionalToolFact("anvil")]
    [Trait("Category", "Slow")]
    public async Task Failures_AreProblemsThatClear_AndOnlyMinedAnchorsVerify()
    {
        await using var anvil = new Anvil();
        await using var gateway = new AnchoringGateway();
        await gateway.StartAsync($"http://user:{Credential}@{anvil.Address}/?key={Credential}");
        var (height, options) = (await gateway.WriteAsync("order"), $"--anchor-url {anvil.Url} --anchor-account {gateway.Account}");
        await gateway.AwaitAsync(view => view.Failure?.Contains("unreachable") is true);
        await gateway.AwaitProblemAsync(ProblemKinds.AnchoringFailed);
        using var http = new HttpClient { BaseAddress = gateway.Cluster.Address };
        foreach (var path in (string[])[Routes.Consortium, Routes.Problems, Routes.Settings, Routes.Metrics])
        {
            Assert.DoesNotMatch($"{Credential}|{gateway.Key}", await http.GetStringAsync(path));
        }

        await anvil.StartAgainAsync();
        await gateway.AwaitAsync(view => view.Failure?.Contains("Insufficient funds") is true);
        await anvil.CallAsync("evm_setAutomine", false);
        await anvil.FundAsync(gateway.Account);
        var posted = await gateway.AwaitAsync(view => view.PendingTransaction is not null);
        (await gateway.VerifyAsync("order", options)).Failed(75, "not anchored yet");

        // Only a replacement at a higher price can be mined after this block.
        await anvil.CallAsync("anvil_setNextBlockBaseFeePerGas", "0x174876E800");
        await anvil.CallAsync("evm_mine");
        Assert.Null((await gateway.AwaitAsync(view => view.PendingTransaction != posted.PendingTransaction)).Height);
        await anvil.CallAsync("anvil_dropAllTransactions");
        await anvil.CallAsync("evm_setAutomine", true);
        await anvil.CallAsync("evm_mine");
        await gateway.AwaitAsync(view => view.Height >= height);
        await gateway.AwaitProblemAsync(ProblemKinds.AnchoringFailed, isPresent: false);
        await Eventually.HoldsAsync(async () => (await http.GetStringAsync(Routes.Metrics)).Contains("\nquorate_anchoring_height"));

        // The anchor is now beyond the first query of a verifier.
        await anvil.CallAsync("anvil_setNonce", gateway.Account, "0x300");
        await anvil.CallAsync("evm_mine");
        var report = JsonElement.Parse((await gateway.VerifyAsync("order", $"{options} -o json")).Succeeded()).GetProperty("anchor");
        Assert.InRange(height, report.GetProperty("firstHeight").GetInt64(), report.GetProperty("lastHeight").GetInt64());
        (await gateway.VerifyAsync("order", $"--anchor-url {anvil.Url} --anchor-account 0x{new string('1', 40)}")).Failed(75, "no block of this cluster");
    }

    [OptionalToolFact("anvil")]
    [Trait("Category", "Slow")]
    public async Task RewrittenHistory_IsNoticed_EvenIfItIsAnchoredAgain()
    {
        await using var anvil = new Anvil();
        await using var gateway = new AnchoringGateway();
        await anvil.StartAgainAsync();
        await gateway.StartAsync(anvil.Url);
        var (height, options) = (await gateway.WriteAsync("genuine"), $"--anchor-url {anvil.Url} --anchor-account {gateway.Account}");
        await anvil.FundAsync(gateway.Account);
        await gateway.AwaitAsync(view => view.Height >= height);
        Assert.Contains("valid and anchored", (await gateway.VerifyAsync("genuine", $"{options} --save saved")).Succeeded());

        await gateway.StartAsync(anvil.Url);
        var early = await gateway.WriteAsync("early");
        await gateway.AwaitProblemAsync(ProblemKinds.AnchorConflict);
        var anchored = (await gateway.AwaitAsync(view => view.ConflictHeight is not null)).ConflictHeight!.Value;
        var late = early;
        while (late <= Math.Max(anchored, early))
        {
            late = await gateway.WriteAsync("late");
        }

        var archive = gateway.Cluster.Service<Anchorer>().Archive;
        await Eventually.HoldsAsync(() => archive.Read(1, late).Headers.Length == late);
        (await gateway.VerifyAsync("genuine", options)).Failed(1, "The gateway's proof does not match");
        (await gateway.VerifyAsync("early", options)).Failed(early <= anchored ? 1 : 75);

        var data = EvmChain.Hex(Anchor.Of(1, archive.Read(1, late).Headers).ToCode(gateway.Genesis.Hash));
        await anvil.CallAsync("anvil_impersonateAccount", gateway.Account);
        var again = await anvil.CallAsync("eth_sendTransaction", new { from = gateway.Account, data });
        await Eventually.HoldsAsync(async () => (await anvil.CallAsync("eth_getTransactionReceipt", again)).ValueKind != JsonValueKind.Null);
        (await gateway.VerifyAsync("late", options)).Failed(1, "The history may have been rewritten");
        (await gateway.VerifyAsync("saved", options)).Failed(0, "belongs to the history that was anchored first");
        await gateway.AwaitAsync(view => view.Failure?.Contains("for a second time") is true);
    }

    [OptionalToolFact("anvil")]
    [Trait("Category", "Slow")]
    public async Task EndpointThatOmitsLogs_DoesNotCauseASecondAnchorForTheSameBlocks()
    {
        await using var anvil = new Anvil();
        await anvil.StartAgainAsync();
        var omitsLogs = true;
        await using var proxy = await StartFakeEndpointAsync(async context =>
        {
            var request = await context.Request.ReadFromJsonAsync<JsonElement>();
            var (method, parameters) = (request.GetProperty("method").GetString()!, request.GetProperty("params").Deserialize<object[]>()!);
            var result = method == "eth_getLogs" && Volatile.Read(ref omitsLogs) ? JsonElement.Parse("[]") : await anvil.CallAsync(method, parameters);
            await context.Response.WriteAsJsonAsync(new { result });
        });
        await using var gateway = new AnchoringGateway();
        await gateway.StartAsync(proxy.Urls.Single());
        await anvil.FundAsync(gateway.Account);

        await gateway.AwaitAsync(view => view.Failure?.Contains("has no anchor for the account's last transaction") is true);
        Volatile.Write(ref omitsLogs, false);
        await gateway.AwaitAsync(view => view is { Height: not null, Failure: null });
        Volatile.Write(ref omitsLogs, true);
        await gateway.AwaitAsync(view => view.Failure?.Contains("omit the mined anchor") is true);
    }

    [OptionalToolFact("anvil")]
    [Trait("Category", "Slow")]
    public async Task EndpointWithLimitedRangesAndStaleLogs_AcrossARestart_YieldsAnchorsThatVerify()
    {
        await using var anvil = new Anvil();
        await anvil.StartAgainAsync();
        await anvil.CallAsync("anvil_mine", "0x50");
        Func<long, bool> hides = _ => false;
        await using var proxy = await StartFakeEndpointAsync(async context =>
        {
            var request = await context.Request.ReadFromJsonAsync<JsonElement>();
            var (method, parameters) = (request.GetProperty("method").GetString()!, request.GetProperty("params"));
            var result = await anvil.CallAsync(method, parameters.Deserialize<object[]>()!);
            await context.Response.WriteAsJsonAsync<object>(method != "eth_getLogs" ? new { result }
                : Number(parameters[0], "toBlock") - Number(parameters[0], "fromBlock") >= 20 ? new { error = new { message = "range too large" } }
                : new { result = result.EnumerateArray().Where(log => !hides(Number(log, "blockNumber"))) });
        });
        await using var gateway = new AnchoringGateway();
        await gateway.StartAsync(proxy.Urls.Single());
        var options = $"--anchor-url {proxy.Urls.Single()} --anchor-account {gateway.Account}";
        await anvil.FundAsync(gateway.Account);
        await gateway.AwaitAsync(view => view.Height is not null);
        await anvil.CallAsync("anvil_mine", "0x50");

        hides = block => block > 0xA0;
        await gateway.AwaitAsync(view => view.Failure?.Contains("anchor") is true);
        await gateway.RestartAsync();
        await gateway.AwaitAsync(view => view.Failure?.Contains("has no anchor for") is true);
        var height = await gateway.WriteAsync("order");
        (await gateway.VerifyAsync("order", options)).Failed(75, "logs omit a newer anchor");

        hides = _ => false;
        await gateway.AwaitAsync(view => view.Height >= height);
        Assert.Contains("valid and anchored", (await gateway.VerifyAsync("order", options)).Succeeded());
        hides = block => block == 0x51;
        (await gateway.VerifyAsync("order", options)).Failed(69, "omit the mined anchor with the nonce 0");

        static long Number(JsonElement item, string name) => EvmChain.Number(item.GetProperty(name));
    }

    [OptionalToolFact("anvil")]
    [Trait("Category", "Slow")]
    public async Task FeeCeiling_IsShownAndKept_AndAStuckPriceRisesUpToIt()
    {
        await using var anvil = new Anvil();
        await using var gateway = new AnchoringGateway();
        await anvil.StartAgainAsync();
        await anvil.CallAsync("evm_setAutomine", false);
        await anvil.CallAsync("anvil_setNextBlockBaseFeePerGas", "0xE8D4A51000");
        await gateway.StartAsync(anvil.Url, Anvil.ChainId, "--Anchoring:MaxGasPriceWei=145000000000");
        await anvil.FundAsync(gateway.Account);
        Assert.Null((await gateway.AwaitAsync(view => view.Failure?.Contains("Anchoring:MaxGasPriceWei") is true)).PendingTransaction);

        // At 100 gwei, the first offer is about 125. The restarted gateway must outbid it.
        await anvil.CallAsync("anvil_setNextBlockBaseFeePerGas", "0x174876E800");
        await gateway.AwaitAsync(view => view.PendingTransaction is not null);
        await gateway.RestartAsync();
        var replaced = await gateway.AwaitAsync(view => view.PendingTransaction is not null);
        var transaction = await anvil.CallAsync("eth_getTransactionByHash", replaced.PendingTransaction!);
        Assert.Equal(145_000_000_000, EvmChain.Number(transaction.GetProperty("gasPrice")));
    }

    [OptionalToolFact("anvil")]
    [Trait("Category", "Slow")]
    public async Task WrongChain_GetsNoTransaction()
    {
        await using var anvil = new Anvil();
        await using var gateway = new AnchoringGateway();
        await anvil.StartAgainAsync();
        await gateway.StartAsync(anvil.Url, chainId: 5);

        var view = await gateway.AwaitAsync(each => each.Failure?.Contains("has the id 31337, but Anchoring:ChainId is 5") is true);

        Assert.Null(view.PendingTransaction);
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task HangingChain_BlocksNeitherWritesNorShutdown_AndProofsAreServed()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using var gateway = new AnchoringGateway();
        await gateway.StartAsync($"http://{listener.LocalEndpoint}");
        using var unanswered = await listener.AcceptSocketAsync().WaitAsync(Eventually.Deadline);

        var height = await gateway.WriteAsync("order");

        await Eventually.HoldsAsync(async () => (await gateway.Cluster.Api.GetAsync(Routes.AnchorProof(1, height, 1))).Status == HttpStatusCode.OK);
        Assert.Single((await gateway.Client.GetAnchorProofAsync(1, 2, 2)).Path);
        (await gateway.Cluster.Api.GetAsync(Routes.AnchorProof(1, 200_000, 1))).Problem(HttpStatusCode.NotFound, ErrorCodes.AnchorProofNotFound);
        (await gateway.Cluster.Api.GetAsync(Routes.AnchorProof(1, 300_000, 1))).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "last");
        (await gateway.Cluster.Api.GetAsync(Routes.AnchorProof(1, 2, 3))).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "height");
        (await gateway.VerifyAsync("order", $"--anchor-url http://{listener.LocalEndpoint}")).Failed(64, "need --anchor-account");
        await gateway.Cluster.Service<Anchorer>().StopAsync(CancellationToken.None).WaitAsync(Eventually.Deadline);
    }

    [Theory]
    [InlineData(200, """{"error":{"message":"unknown project T0PSECRET"}}""", "rejected eth_chainId: unknown project ***.")]
    [InlineData(401, Credential, "HTTP status 401")]
    [InlineData(200, $"<html>{Credential}</html>", "malformed")]
    [InlineData(200, """{"result":null}""", "malformed")]
    public async Task Errors_OfAFakeEndpoint_DoNotQuoteTheCredential(int status, string body, string expected)
    {
        await using var fake = await StartFakeEndpointAsync(context => Results.Text(body, statusCode: status).ExecuteAsync(context));
        using var chain = new EvmChain(new Uri($"{fake.Urls.Single()}/v3/{Credential}"), "", default);

        var error = await Assert.ThrowsAsync<EvmChainException>(() => chain.CallAsync("eth_chainId", [], EvmChain.Number, CancellationToken.None));

        Assert.Contains(expected, error.Message);
        Assert.DoesNotContain(Credential, error.Message, StringComparison.OrdinalIgnoreCase);
    }

    [LinuxTheory(Needs.Tls13)]
    [InlineData("Anchoring:Url requires Deployment:Mode=P2P", "--Deployment:Mode=Cluster", $"--Anchoring:Url=http://127.0.0.1:1/{Credential}")]
    [InlineData("Anchoring:Url is required with Anchoring:Interval", "--Anchoring:Interval=5s")]
    [InlineData("Anchoring:Url must be an http", $"--Anchoring:Url=ws://127.0.0.1:1/{Credential}")]
    [InlineData("Anchoring:KeyFile names a file that does not exist", $"--Anchoring:KeyFile={Credential}")]
    public async Task InvalidSettings_StopTheStart_WithoutQuotingSecrets(string expected, params string[] settings)
    {
        var error = await Assert.ThrowsAsync<StartupException>(() => ClusterFixture.StartAsync(["--Deployment:Mode=P2P", .. settings]));

        Assert.Contains(expected, error.Message);
        Assert.DoesNotContain(Credential, error.Message);
    }

    [LinuxTheory(Needs.Tls13)]
    [InlineData('0', 64)]
    [InlineData('f', 64)]
    [InlineData('1', 63)]
    public async Task InvalidKey_StopsTheStart(char digit, int length)
    {
        await using var gateway = new AnchoringGateway();
        await File.WriteAllTextAsync(gateway.PathOf("anchor.key"), new string(digit, length));

        var error = await Assert.ThrowsAsync<StartupException>(() => gateway.StartAsync("http://127.0.0.1:1"));

        Assert.Contains("Anchoring:KeyFile must contain one secp256k1 private key", error.Message);
    }

    private static async Task<WebApplication> StartFakeEndpointAsync(RequestDelegate respond)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var fake = builder.Build();
        fake.Run(respond);
        await fake.StartAsync();
        return fake;
    }
}
