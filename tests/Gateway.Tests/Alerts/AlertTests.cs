using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Rounds;
using Quorate.Gateway.Tests.Archive;
using Quorate.Server.Platform.Hosting;
using static Quorate.Gateway.Tests.Archive.HistoryTests;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>Who is told, and how often.</summary>
[Collection(nameof(Databases))]
public sealed class AlertTests(Databases databases) : IDisposable
{
    private const string AnyKey = """{"severity":"critical","advice":"Delete it.","expression":"quorate_keys > 0"}""";

    private readonly Receiver _receiver = new();
    private readonly GatewayTime _time = new();

    private string Hook => $"--Alerts:Channels=hook webhook {_receiver.Address}hook critical";

    public void Dispose() => _receiver.Dispose();

    /// <summary>A gateway hands nothing over when it ends, so that ending it is as good as killing it.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Alert_IsRetriedAndToldOnce_AcrossTheDeathOfTheGatewayThatNoticedIt()
    {
        await using var nodes = await ClusterFixture.StartAsync();
        await nodes.Service<AlertRound>().StopAsync(default);
        var first = await ClusterFixture.JoinAsync(nodes, _time.Register, Hook);
        _receiver.Refuses = true;
        (await first.Api.PutAsync(Routes.AlertRule("any-key"), AnyKey)).Ok();
        await first.Api.PutAsync(Routes.Key("k"), """{"value":1}""");
        await _time.UntilAsync(AwaitAsync(first, Routes.AlertChannels, "503"));
        _receiver.Refuses = false;
        await _time.UntilAsync(
            () => AlertLedger.Alerts.Read(nodes.Cluster).Values.Any(alert => alert.Value.Told.ContainsValue(AlertStates.Firing)));
        (await first.Api.PostAsync(Routes.Acknowledge(Told().Single().Id))).Ok();

        // Of a second one it gets no word out before it dies.
        _receiver.Refuses = true;
        await first.Api.PutAsync(Routes.AlertRule("untold"), AnyKey.Replace("> 0", ">= 0"));
        await _time.UntilAsync(AwaitAsync(first, Routes.AlertChannels, "503 ("));
        await first.DisposeAsync();
        _receiver.Refuses = false;
        await using var second = await ClusterFixture.JoinAsync(nodes, _time.Register, Hook, "--Archive:IntervalMs=500");
        await _time.UntilAsync(() => Told().Count > 1);
        await second.Api.DeleteAsync(Routes.Key("k"));

        await _time.UntilAsync(() => AlertLedger.Alerts.Read(nodes.Cluster).Values.Any(alert => alert.Value.Told.ContainsValue(AlertStates.Resolved)));
        await AwaitAsync(second, Routes.AlertHistory, "\"acknowledgedBy\":\"anonymous\"");
        Assert.Equal(["any-key firing", "untold firing", "any-key resolved"], Told().Select(alert => $"{alert.Rule} {alert.State}"));
        Assert.Equal(Told()[0].Id, Told()[2].Id);
    }

    [PostgresFact]
    [Trait("Category", "Slow")]
    public async Task NoQuorum_IsToldWithoutOne_ByOneOfTwoGateways_AndItsMeasurementsArriveAfterwards()
    {
        string[] settings = [Hook, "--Archive:IntervalMs=500", $"--ConnectionStrings:Archive={await databases.CreateAsync()}"];
        await using var first = await ClusterFixture.StartAsync(settings);
        await using var second = await ClusterFixture.JoinAsync(first, settings);
        (await first.Api.PutAsync(Routes.AlertRule(ProblemKinds.NoQuorum), """{"severity":"critical","advice":"Call us.","forMs":2000}""")).Ok();

        // Both gateways need the rule and a working archive. The first use of an archive migrates it, which can outlast a claim's timeout.
        await AwaitAsync(second, Routes.AlertRules, "Call us.");
        await Task.WhenAll(new[] { first, second }.Select(gateway => AwaitAsync(gateway, Routes.AlertHistory, "\"items\"")));
        await Eventually.HoldsAsync(() => !second.Cluster.IsReplaying);

        await ActAsync("stop");
        var stopped = DateTimeOffset.UtcNow;
        await Eventually.HoldsAsync(() => new[] { first, second }.All(gateway => gateway.Service<AlertLedger>().Read().Values.Any(alert => alert.Value.Told.ContainsValue(AlertStates.Firing))));
        var without = DateTimeOffset.UtcNow;
        Assert.Equal("Call us.", Assert.Single(Told()).Problem.Advice);
        await ActAsync("start");

        await Eventually.HoldsAsync(() => new[] { first, second }.All(gateway => gateway.Service<AlertLedger>().Read().Values.Any(alert => alert.Value.Told.ContainsValue(AlertStates.Resolved))));
        Assert.Equal([AlertStates.Firing, AlertStates.Resolved], Told().Select(alert => alert.State));
        await AwaitAsync(first, $"{Routes.Series}?query=quorate_has_quorum&from={stopped.UtcDateTime:O}&to={without.UtcDateTime:O}", "\"max\":0");

        Task ActAsync(string action) => Task.WhenAll(first.Api.PostAsync(Routes.NodeFault("n1", action)), first.Api.PostAsync(Routes.NodeFault("n2", action)));
    }

    [Fact]
    public void AlertId_WithoutALeader_IgnoresATermThatTheOutageStarted()
    {
        var since = new DateTimeOffset(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);
        var ms = since.ToUnixTimeMilliseconds();
        long[] terms = [ms - 900_000, ms - 60_000, ms + 1000];

        Assert.Equal([terms[1], terms[1], terms[2]], new[] { terms, terms[..2], terms[2..] }.Select(known => AlertKeeper.CommonTerm(known, since)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Alert_ThatIsSilenced_IsToldWhenTheSilenceEnds_InTheFormOfEachChannel()
    {
        using var smtp = new TcpListener(IPAddress.Loopback, 0);
        smtp.Start();
        var mail = ReceiveMailAsync(smtp);
        await using var cluster = await ClusterFixture.StartAsync(_time.Register, $"""
            {Hook}
            room chat {_receiver.Address}chat critical
            prometheus alertmanager {_receiver.Address} critical
            team mail smtp://{smtp.LocalEndpoint}?from=quorate@example.org&to=ops@example.org critical
            """);
        (await cluster.Api.PutAsync(Routes.AlertRule("typo"), AnyKey.Replace("keys", "kyes"))).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "expression");
        await cluster.Api.PutAsync(Routes.AlertRule("quiet"), AnyKey);
        var silence = (await cluster.Api.PostAsync(Routes.Silences, """{"rule":"quiet","forMs":600000}"""))["id"].GetString()!;
        await cluster.Api.PutAsync(Routes.Key("k"), """{"value":1}""");
        await _time.UntilAsync(AwaitAsync(cluster, Routes.Alerts, "\"silencedUntil\":\""));
        await cluster.Api.PutAsync(Routes.AlertRule("loud"), AnyKey);

        Assert.Contains("Subject: [critical] local: loud", await mail.WaitAsync(TimeSpan.FromMinutes(1)));
        smtp.Stop();
        await Eventually.HoldsAsync(() => Told().Count > 0 && _receiver.Bodies("/chat").Count > 0 && _receiver.Bodies("/api/v2/alerts").Count > 0);
        Assert.Equal("loud", Assert.Single(Told()).Rule);
        Assert.EndsWith("Delete it.", JsonElement.Parse(Assert.Single(_receiver.Bodies("/chat"))).GetProperty("text").GetString());
        Assert.Equal("loud", JsonElement.Parse(Assert.Single(_receiver.Bodies("/api/v2/alerts")))[0].GetProperty("labels").GetProperty("alertname").GetString());
        Assert.NotEmpty((await cluster.Api.PostAsync(Routes.TestChannel("team")))["failure"].GetString()!);

        await cluster.Api.DeleteAsync(Routes.Silence(silence));
        await _time.UntilAsync(() => Told() is [_, { Rule: "quiet" }]);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Alert_ThatEndsWhileItsChannelIsAway_IsToldAfterwards()
    {
        _receiver.Refuses = true;
        await using var cluster = await ClusterFixture.StartAsync(_time.Register, Hook);
        await cluster.Api.PutAsync(Routes.AlertRule("brief"), AnyKey.Replace("> 0", ">= 0"));
        await _time.UntilAsync(AwaitAsync(cluster, Routes.AlertChannels, "503"));
        await cluster.Api.DeleteAsync(Routes.AlertRule("brief"));
        await _time.UntilAsync(() => AlertLedger.Alerts.Read(cluster.Cluster).Values.Any(alert => alert.Value.View is { Rule: "brief", State: AlertStates.Resolved }));

        _receiver.Refuses = false;

        await _time.UntilAsync(() => Told() is [{ Rule: "brief", State: AlertStates.Resolved }]);
    }

    [Theory]
    [InlineData("a pager https://example.org/token")]
    [InlineData("a chat https://example.org/token loud")]
    [InlineData("a mail smtp://user:token@example.org?from=a@example.org")]
    public void Channel_ThatCannotWork_EndsTheStartWithoutShowingItsAddress(string line)
    {
        var error = Assert.Throws<StartupException>(() => AlertChannels.Read(new ConfigurationBuilder().AddCommandLine([$"--Alerts:Channels={line}"]).Build()));

        Assert.Contains("line 1", error.Message);
        Assert.DoesNotContain("token", error.Message);
    }

    /// <summary>As much of SMTP as one mail needs.</summary>
    private static async Task<string> ReceiveMailAsync(TcpListener listener)
    {
        using var client = await listener.AcceptTcpClientAsync();
        var (reader, writer, mail, inData) = (new StreamReader(client.GetStream()), new StreamWriter(client.GetStream()) { AutoFlush = true }, "", false);
        await writer.WriteAsync("220 ready\r\n");
        while (await reader.ReadLineAsync() is { } line)
        {
            (mail, inData) = ($"{mail}{line}\n", line == "DATA" || (inData && line != "."));
            await writer.WriteAsync(line == "DATA" ? "354 go on\r\n" : inData ? "" : "250 ok\r\n");
        }

        return mail;
    }

    private List<AlertView> Told() => _receiver.Bodies("/hook").ConvertAll(body => JsonSerializer.Deserialize<AlertView>(body, ContractJson.Options)!);
}
