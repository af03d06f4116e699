using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Rounds;
using static Quorate.Gateway.Tests.Archive.HistoryTests;

namespace Quorate.Gateway.Tests.Alerts;

[Trait("Category", "Slow")]
public sealed class AlertmanagerTests
{
    private const string Always = """{"severity":"critical","advice":"None.","expression":"quorate_keys >= 0"}""";

    [ServerFact("prometheus-alertmanager")]
    public async Task Alert_IsResolvedNeitherByAnotherDeployment_NorByASilence()
    {
        var port = FreePort.Next();
        await using var server = new LocalServer(
            "prometheus-alertmanager", port,
            ["--config.file=config.yml", "--storage.path=.", $"--web.listen-address=127.0.0.1:{port}", "--cluster.listen-address="]);
        await File.WriteAllTextAsync(Path.Combine(server.Folder, "config.yml"), "route: {receiver: none}\nreceivers: [{name: none}]\n");
        await server.StartAgainAsync();
        var channel = $"--Alerts:Channels=central alertmanager http://{server.Address} critical";
        await using var production = await ClusterFixture.StartAsync(channel, "--Cluster:Embedded:Nodes=1", "--Environment:Name=production");
        var stagingTime = new GatewayTime();
        await using var staging = await ClusterFixture.StartAsync(
            stagingTime.Register, channel, "--Cluster:Embedded:Nodes=1", "--Environment:Name=staging");
        using var http = new HttpClient();
        (await production.Api.PutAsync(Routes.AlertRule("always"), Always)).Ok();
        (await staging.Api.PutAsync(Routes.AlertRule("always"), Always)).Ok();
        await stagingTime.UntilAsync(async () => (await ActiveAsync()).Count == 2);

        (await staging.Api.DeleteAsync(Routes.AlertRule("always"))).Ok();

        await stagingTime.UntilAsync(async () => (await ActiveAsync()).Count == 1);
        var before = Assert.Single(await ActiveAsync());
        Assert.Equal("production", before.GetProperty("labels").GetProperty("environment").GetString());

        // A new sender has no recent delivery, so it does what the gateway's own does after a minute.
        (await production.Api.PostAsync(Routes.Silences, """{"rule":"always","forMs":3600000}""")).Ok();
        await AwaitAsync(production, Routes.Alerts, "\"silencedUntil\":\"");
        var queue = production.Service<NotificationQueue>();
        await Eventually.HoldsAsync(() => queue.All.SelectMany(each => each.Alerts)
            .Any(alert => alert is { IsRepeat: true, View.SilencedUntil: not null }));

        // A repetition that the gateway composed before the silence can still arrive, and replaces the annotations.
        JsonElement after = default;
        await Eventually.HoldsAsync(async () =>
        {
            await ActivatorUtilities.CreateInstance<AlertSender>(production.Service<IServiceProvider>())
                .SendAsync(queue.All, default);
            after = Assert.Single(await ActiveAsync());
            return after.GetProperty("annotations").TryGetProperty("silenced_until", out _);
        });

        Assert.True(after.GetProperty("endsAt").GetDateTimeOffset() > before.GetProperty("endsAt").GetDateTimeOffset());

        async Task<List<JsonElement>> ActiveAsync() => (await http.GetFromJsonAsync<List<JsonElement>>($"http://{server.Address}/api/v2/alerts"))!
            .FindAll(alert => alert.GetProperty("labels").GetProperty("alertname").GetString() == "always");
    }
}
