using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>Channels that are added through the API, and the grouping of notifications.</summary>
[Trait("Category", "Slow")]
public sealed class ChannelTests : IDisposable
{
    private readonly Receiver _receiver = new();

    public void Dispose() => _receiver.Dispose();

    [Fact]
    public async Task Channel_ChangedOrSentBack_KeepsItsKindAndAddress()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        var (api, room) = (cluster.Api, Routes.AlertChannel("room"));
        (await api.PutAsync(room, """{"errorTexts":true}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "kind");
        (await api.PutAsync(room, $$"""{"kind":"chat","address":"{{_receiver.Address}}kept","severity":"critical"}""")).Ok();

        (await api.PutAsync(room, """{"errorTexts":true}""")).Ok();
        var sentBack = (await api.PutAsync(room, (await api.GetAsync(Routes.AlertChannels))["items"][0].GetRawText())).Ok();

        Assert.Equal(("critical", true), (sentBack["severity"].GetString(), sentBack["errorTexts"].GetBoolean()));
        (await api.PostAsync(Routes.TestChannel("room"))).Ok();
        Assert.Single(_receiver.Bodies("/kept"), body => body.Contains("is testing this channel"));
        (await api.PutAsync(room, """{"kind":"webhook"}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "address");
    }

    [Fact]
    public async Task Channel_AddedByAnAdministrator_IsEncrypted_AndWorksAtEveryGateway()
    {
        await using var first = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", $"--Alerts:Channels=file chat {_receiver.Address}file critical");
        var request = $$"""{"kind":"chat","address":"{{_receiver.Address}}s3cret"}""";
        await first.Api.PutAsync(Routes.Account("olga"), """{"roles":["operator"]}""");
        using var olga = new ApiClient(first.Address, token: (await first.Api.PostAsync($"{Routes.Account("olga")}/tokens", "{}"))["token"].GetString());

        (await olga.PutAsync(Routes.AlertChannel("room"), request)).Ok(HttpStatusCode.Forbidden);
        (await olga.PostAsync(Routes.TestNewChannel, request)).Ok(HttpStatusCode.Forbidden);
        Invalid(await first.Api.PutAsync(Routes.AlertChannel("file"), request), "name");
        Invalid(await first.Api.PutAsync(Routes.AlertChannel("room"), request.Replace("chat", "pager")), "kind");
        Invalid(await first.Api.PutAsync(Routes.AlertChannel("room"), request.Replace("s3cret", "#cx=1")), "address");
        Assert.Equal(JsonValueKind.Null, (await first.Api.PostAsync(Routes.TestNewChannel, request)).Ok()["failure"].ValueKind);
        (await first.Api.PutAsync(Routes.AlertChannel("room"), request)).Ok();

        await using var second = await ClusterFixture.JoinAsync(first, "--Auth:Mode=Tokens");
        await Eventually.HoldsAsync(async () => (await second.Api.PostAsync(Routes.TestChannel("room"))).Text.Contains("\"failure\":null"));
        Assert.Equal(2, _receiver.Bodies("/s3cret").Count(body => body.Contains("is testing this channel")));
        var stored = first.Cluster.Peek(state => Encoding.UTF8.GetString(state.GatewayRecords.Range("channel/").Single().Value.Span));
        var (listed, audit) = ((await first.Api.GetAsync(Routes.AlertChannels)).Text, (await first.Api.GetAsync(Routes.Audit)).Text);
        var cached = SharedFile.ReadAllText(Path.Combine(first.Service<ClusterOptions>().DataDirectory, "channels.json"));
        Assert.All([stored, listed, audit, cached], text => Assert.DoesNotContain("s3cret", text));

        (await olga.DeleteAsync(Routes.AlertChannel("room"))).Ok(HttpStatusCode.Forbidden);
        (await second.Api.DeleteAsync(Routes.AlertChannel("room"))).Ok();
        await Eventually.HoldsAsync(() => first.Service<AlertChannels>().All is [{ View.Name: "file" }]);

        static void Invalid(Answer answer, string field) => answer.Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
    }

    [Fact]
    public async Task LostQuorum_InAnotherRegion_IsOneMessageThatNamesTheNodes_WhileAWebhookGetsEachAlert()
    {
        await using var cluster = await ClusterFixture.StartAsync(
            "--Regions:Embedded=eu,us", "--Regions:NodesPerRegion=3", "--Environment:Name=production",
            "--Alerts:ConsoleUrl=https://console.example.org/quorate/");
        var us = cluster.Service<RegionServices>().Of(cluster.Service<RegionSet>().Served[1]);
        var (topology, ledger) = (us.GetRequiredService<ITopologySource>(), us.GetRequiredService<AlertLedger>());
        await Eventually.HoldsAsync(() => topology.Current is { HasQuorum: true, HealthyVoters: 3 });
        var nodes = topology.Current.Nodes.Select(node => node.Id).Take(2).ToList();
        cluster.UseProductionTimeout();
        Assert.All(await Task.WhenAll(nodes.Select(node => cluster.Api.PostAsync($"{Routes.NodeFault(node, "stop")}?region=us"))), stop => stop.Ok());
        await Eventually.HoldsAsync(() => ledger.Read().Values.Count(
            alert => alert.Value.View is { State: AlertStates.Firing, Rule: ProblemKinds.NoQuorum or ProblemKinds.NodeAway }) == 3);
        cluster.UseLongTimeout();

        // The channels come last, so that the result does not depend on how quickly each failure is detected.
        foreach (var kind in (string[])["chat", "webhook", "grouped-webhook"])
        {
            (await cluster.Api.PutAsync(Routes.AlertChannel(kind), $$"""{"kind":"{{kind}}","address":"{{_receiver.Address}}{{kind}}"}""")).Ok();
        }

        await Eventually.HoldsAsync(() => Outage("/chat").Count > 0 && Posted("/webhook").Count >= 3 && Posted("/grouped-webhook").Count > 0);

        var text = JsonElement.Parse(Assert.Single(Outage("/chat"))).GetProperty("text").GetString();
        Assert.Matches($@"^\[critical\] production(/us)?: Region us has lost its quorum: {nodes[0]} and {nodes[1]} are down\.\n", text);
        Assert.EndsWith("Runbook: https://console.example.org/quorate/runbook#no_quorum", text);
        Assert.Equal((ProblemKinds.NoQuorum, "production"), (Posted("/webhook")[0].Rule, Posted("/webhook")[0].Environment));
        var grouped = Assert.Single(Posted("/grouped-webhook")).Group!.Alerts;
        Assert.Equal(ProblemKinds.NoQuorum, grouped[0].Rule);
        Assert.Equal(nodes, grouped.Where(alert => alert.Rule == ProblemKinds.NodeAway).Select(alert => alert.Problem.Subject!).Order());
    }

    /// <summary>Leaves out the alerts about the test machine, such as a nearly full disk.</summary>
    private List<string> Outage(string path) => _receiver.Bodies(path).FindAll(body => body.Contains("quorum") || body.Contains("stopped"));

    private List<AlertView> Posted(string path) => Outage(path).ConvertAll(body => JsonSerializer.Deserialize<AlertView>(body, ContractJson.Options)!);
}
