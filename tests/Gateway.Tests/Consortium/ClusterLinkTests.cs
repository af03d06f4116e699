using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Tests.CliCommands;

namespace Quorate.Gateway.Tests.Consortium;

/// <summary>Links between two real clusters, through the routes, the client and the command line.</summary>
[Trait("Category", "Slow")]
public sealed class ClusterLinkTests(TwoClusters clusters) : IClassFixture<TwoClusters>
{
    private readonly QuorateClient _trade = clusters.Trade.Client;
    private readonly QuorateClient _port = clusters.Port.Client;

    [LinuxFact(Needs.Shell)]
    public async Task Relay_WithNarrowTokens_DeliversABacklogOnceAndInOrder_AndThenWritesNothing()
    {
        await clusters.OpenAsync("mail");
        Assert.True(await _trade.GetClusterLinkAsync("mail") is { State: ClusterLinkStates.NoRelay, LagMs: null, VerifiedAt: null });
        int[] numbers = [.. Enumerable.Range(1, 600)];
        await SendAsync("mail", numbers);
        var relay = $"export QUORATE_TOKEN={await clusters.Trade.TokenAsync("mail")} QUORATE_PEER_TOKEN={await clusters.Port.TokenAsync("mail")}\n"
            + "quorate relay mail --peer $PEER --once";

        (await clusters.RunAsync(relay)).Failed(65, "The peer: The link 'mail' is blocked: queue_not_found");
        Assert.True(await _trade.GetClusterLinkAsync("mail") is { Sent: 256, Settled: 0, Backlog: 344, LagMs: > 0 });
        Assert.Equal(ClusterLinkStates.Blocked, (await _port.GetClusterLinkAsync("mail")).State);
        await _port.PutQueueAsync("mail", new QueueConfiguration());
        Assert.Contains("to_peer\tdelivered 256", (await clusters.RunAsync(relay)).Succeeded());

        Assert.Equal(numbers, await BodiesAsync(_port, "mail", MessageStates.Ready));
        var ends = (await _trade.GetClusterLinkAsync("mail"), await _port.GetClusterLinkAsync("mail"));
        Assert.True(ends is ({ State: ClusterLinkStates.Idle, LagMs: 0, Settled: 600 }, { State: ClusterLinkStates.Idle, LagMs: null }), $"{ends}");
        Assert.Equal("", (await clusters.RunAsync(relay)).Succeeded());
        Assert.Equal(ends, (await _trade.GetClusterLinkAsync("mail"), await _port.GetClusterLinkAsync("mail")));
    }

    [LinuxFact(Needs.Shell)]
    public async Task Relay_ReturnsALateMessageAsADeadLetter_AndExitsWhenBothEndsAreClosed()
    {
        await clusters.OpenAsync("late", timeoutMs: 1000);
        await SendAsync("late", 7);
        await Eventually.HoldsAsync(async () => (await _trade.GetClusterLinkAsync("late", local: true)).LagMs > 1000);

        // The target does not exist, so the message waits until it is late by the receiver's clock too.
        await Eventually.HoldsAsync(async () => (await clusters.RunAsync("quorate relay late --peer $PEER --once")).Code == 0);

        Assert.Equal(7, Assert.Single(await BodiesAsync(_trade, "late", MessageStates.Dead)));
        await clusters.Port.PassAsync(new(CloseLink: new("late")));
        var closed = await clusters.RunAsync("quorate link close late; quorate relay late --peer $PEER; quorate link show late");
        Assert.Matches(@"state +closed(?s:.*)last return +timed_out", closed.Succeeded());
        await GuardedFixture.RefusedAsync(ErrorCodes.MotionConflict, _trade.ProposeMotionAsync(new(OpenLink: new("late", clusters.Port.Genesis))));
    }

    [LinuxFact(Needs.Shell)]
    public async Task Relay_ThatKeepsRunning_OutlastsAnError_AndCarriesLaterMessages()
    {
        await clusters.OpenAsync("steady");
        await _port.PutQueueAsync("steady", new QueueConfiguration());
        var peer = $"{clusters.Port.Gateway.Address};token={await clusters.Port.TokenAsync("steady")}";
        using var shell = new Shell(clusters.Trade.Gateway);
        using var relay = new RunningCommand(shell, $"relay steady --peer '{peer}' 2>&1");
        await PrintsAsync("Relaying the link 'steady'");

        await _port.PutAccountAsync("steady-write", []);
        await PrintsAsync("The relay keeps trying.");
        await _port.PutAccountAsync("steady-write", ["steady-write"]);
        await SendAsync("steady", 7);

        await PrintsAsync("to_peer\tdelivered 1,");
        Assert.Equal(7, Assert.Single(await BodiesAsync(_port, "steady", MessageStates.Ready)));
        Assert.Equal(143, await relay.TerminateAsync());

        Task PrintsAsync(string text) =>
            Eventually.HoldsAsync(async () => (await relay.ReadLineAsync()).Contains(text, StringComparison.Ordinal));
    }

    [LinuxFact(Needs.Shell)]
    public async Task Relay_WithAWrongArgument_ExitsAndNamesTheCluster()
    {
        await clusters.OpenAsync("wrong");
        var reader = await clusters.Port.TokenAsync("wrong", AccessLevels.Read);

        (await clusters.RunAsync("quorate relay typo --peer $PEER")).Failed(66, "This cluster: The link does not exist");
        (await clusters.RunAsync($"QUORATE_PEER_TOKEN={reader} quorate relay wrong --peer $PEER")).Failed(77, "The peer: ");
        (await clusters.RunAsync("QUORATE_PEER_TOKEN=$QUORATE_TOKEN quorate relay wrong --peer $QUORATE_URL")).Failed(64, "not the two ends");

        // QUORATE_TOKEN would be accepted here, if it were sent.
        (await clusters.RunAsync("unset QUORATE_PEER_TOKEN; quorate relay wrong --peer $QUORATE_URL")).Failed(77, "The peer: ", "QUORATE_PEER_TOKEN");
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Statement_ThatIsRepeatedCorruptOrMisdirected_ChangesNothing()
    {
        await clusters.OpenAsync("big");
        await clusters.OpenAsync("other");
        await _port.PutQueueAsync("big", new QueueConfiguration());
        await _trade.EnqueueAsync("big", [new(JsonElement.Parse($"\"{new string('x', 900_000)}\""))]);
        var statement = await _trade.CreateClusterLinkStatementAsync("big", null);
        var corrupt = Convert.FromBase64String(statement.Proof);
        corrupt[corrupt.Length / 2] ^= 1;

        foreach (var (link, proof) in new[] { ("big", Convert.ToBase64String(corrupt)), ("big", "?"), ("big", ""), ("other", statement.Proof) })
        {
            (await clusters.Port.Gateway.Api.PostAsync($"{Routes.ClusterLink(link)}/inbox", $$"""{"proof":"{{proof}}"}"""))
                .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "proof");
        }

        Assert.Equal(1, (await _port.SubmitClusterLinkStatementAsync("big", statement)).Delivered);
        Assert.Equal(0, (await _port.SubmitClusterLinkStatementAsync("big", statement)).Delivered);
        Assert.Equal(1, (await _port.GetQueueAsync("big")).Ready);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Transfer_HappensOncePerId_AndARelayCannotMakeOne()
    {
        await clusters.OpenAsync("pay", creditLimit: 50);
        await _trade.PutLedgerAccountAsync("bank", issuer: true);
        await _trade.PutLedgerAccountAsync("shop");
        await _trade.CreateTransferAsync(new("top-up", "bank", "shop", 100));
        await _port.PutLedgerAccountAsync("harbor");
        var (request, relay) = (new ClusterLinkTransferRequest("fee", "shop", "harbor", 40), clusters.Trade.As(await clusters.Trade.TokenAsync("pay")));

        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, relay.TransferOverClusterLinkAsync("pay", request));
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, relay.CreateClusterLinkStatementAsync("mail", null));
        await GuardedFixture.RefusedAsync(ErrorCodes.InsufficientFunds, _trade.TransferOverClusterLinkAsync("pay", request with { Amount = 101 }));
        await GuardedFixture.RefusedAsync(ErrorCodes.ClusterLinkNotFound, _trade.TransferOverClusterLinkAsync("none", request));
        Assert.Equal(1, (await _trade.TransferOverClusterLinkAsync("pay", request)).Sequence);
        Assert.Null((await _trade.TransferOverClusterLinkAsync("pay", request)).Sequence);
        await _port.SubmitClusterLinkStatementAsync("pay", await relay.CreateClusterLinkStatementAsync("pay", null));

        Assert.Equal((60, 40), ((await _trade.GetLedgerAccountAsync("shop")).Balance, (await _port.GetLedgerAccountAsync("harbor")).Balance));
        Assert.Equal((40, -40), (Assert.Single((await relay.ListClusterLinksAsync()).Items).Escrow, (await _port.GetClusterLinkAsync("pay")).Escrow));
    }

    [LinuxFact(Needs.Shell)]
    public async Task ConflictingReceipts_FreezeTheLinkAndRaiseACriticalAlert_UntilAMotionResumesIt()
    {
        await clusters.OpenAsync("fork");
        await _port.PutQueueAsync("fork", new QueueConfiguration());
        var (real, forked) = await clusters.Port.ForkAsync();
        var report = $"echo '{real}' >a; echo '{forked}' >b; quorate link report fork --genesis port.json a";

        (await clusters.RunAsync($"{report} a")).Failed(64, "no conflict");
        Assert.Contains("is frozen", (await clusters.RunAsync($"{report} b")).Succeeded());

        await Eventually.HoldsAsync(async () => (await _trade.GetProblemsAsync()).Items
            .Any(problem => problem is { Kind: ProblemKinds.LinkFrozen, Severity: ProblemSeverities.Critical, Subject: "fork" }));
        await SendAsync("fork", 1);
        (await clusters.RunAsync("quorate relay fork --peer $PEER --once")).Failed(65, "This cluster: The link 'fork' is frozen");
        Assert.Empty(await BodiesAsync(_port, "fork", MessageStates.Ready));

        (await clusters.RunAsync("quorate link resume fork; quorate relay fork --peer $PEER --once")).Succeeded();
        (await clusters.RunAsync($"{report} b")).Failed(65, "not frozen");
        Assert.Single(await BodiesAsync(_port, "fork", MessageStates.Ready));
        await Eventually.HoldsAsync(async () => (await _trade.GetProblemsAsync()).Items.All(problem => problem.Kind != ProblemKinds.LinkFrozen));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Link_WithoutProofs_ExpiresAndAlerts()
    {
        await clusters.Trade.PassAsync(new(OpenLink: new("brief", clusters.Port.Genesis, TrustMs: 1000)));

        await Eventually.HoldsAsync(async () => (await _trade.GetProblemsAsync()).Items.Any(it => it is { Kind: ProblemKinds.LinkExpired, Subject: "brief" }));

        var link = (await clusters.Trade.Gateway.Api.GetAsync(Routes.ClusterLink("brief"))).Ok();
        Assert.Equal((ClusterLinkStates.Expired, JsonValueKind.Null), (link["state"].GetString(), link["lagMs"].ValueKind));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Open_KeepsTheSettingsThatItOmits_AndResetsThoseThatAreNull()
    {
        await OpenAsync(""" "sourceQueue":"kept-out","targetQueue":"kept-in","timeoutMs":5000,"creditLimit":7 """);

        await OpenAsync(""" "TrustMs":900000 """);
        Assert.True(await _trade.GetClusterLinkAsync("kept") is
            { SourceQueue: "kept-out", TargetQueue: "kept-in", TimeoutMs: 5000, TrustMs: 900_000, CreditLimit: 7 });

        await OpenAsync(""" "targetQueue":null,"creditLimit":null """);
        Assert.True(await _trade.GetClusterLinkAsync("kept") is
            { SourceQueue: "kept-out", TargetQueue: null, TimeoutMs: 5000, TrustMs: 900_000, CreditLimit: 0 });

        async Task OpenAsync(string settings)
        {
            var body = $$$"""{"openLink":{"name":"kept","genesis":{{{clusters.Port.Genesis}}},{{{settings}}} }}""";
            (await clusters.Trade.Gateway.Api.PostAsync(Routes.Motions, body)).Ok();
        }
    }

    [LinuxTheory(Needs.Tls13)]
    [InlineData("name", """ "name":"a/b","genesis":PEER """)]
    [InlineData("genesis", """ "name":"new","genesis":{"name":"port"} """)]
    [InlineData("genesis", """ "name":"new","genesis":"port.json" """)]
    [InlineData("genesis", """ "name":"new","genesis":OWN """)]
    [InlineData("targetQueue", """ "name":"new","genesis":PEER,"sourceQueue":"q","targetQueue":"q" """)]
    [InlineData("timeoutMs", """ "name":"new","genesis":PEER,"timeoutMs":999 """)]
    [InlineData("creditLimit", """ "name":"new","genesis":PEER,"creditLimit":-1 """)]
    public async Task Open_WithBadInput_NamesTheField(string field, string members)
    {
        var spec = members.Contains("OWN") ? members.Replace("OWN", $"{clusters.Trade.Genesis}") : members.Replace("PEER", $"{clusters.Port.Genesis}");

        (await clusters.Trade.Gateway.Api.PostAsync(Routes.Motions, "{\"openLink\":{" + spec + "}}"))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, $"openLink.{field}");
    }

    private static async Task<int[]> BodiesAsync(QuorateClient cluster, string queue, string state) =>
        [.. (await cluster.BrowseQueueAsync(queue, state, limit: 1000)).Items.Select(message => message.Body!.Value.GetInt32())];

    private Task<EnqueueResponse> SendAsync(string queue, params int[] numbers) =>
        _trade.EnqueueAsync(queue, [.. numbers.Select(number => new NewQueueMessage(JsonElement.Parse($"{number}")))]);
}
