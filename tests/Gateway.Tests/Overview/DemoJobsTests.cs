using System.Net.Sockets;
using Quorate.Client;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Demo;
using Quorate.Gateway.Tests.Archive;

namespace Quorate.Gateway.Tests.Overview;

public sealed class DemoJobsTests
{
    private const string Redis = DemoJobs.SystemName;
    private const string Mails = "bull:mails";

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Demo_HasJobQueues_InTheTableTheOverviewTheAlertsAndTheHistory()
    {
        var time = new GatewayTime();
        await using var cluster = await ClusterFixture.StartAsync(
            time.Register, "--Demo:Enabled=true", "--Auth:Mode=Tokens", "--Cluster:Embedded:Nodes=1", "--Archive:IntervalMs=100");
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http, cluster.Token);
        IReadOnlyList<SystemQueue> rows = [];
        await Eventually.HoldsAsync(() => cluster.Service<SystemSet>().Find(Redis) is not null);
        await time.UntilAsync(async () => (rows = (await client.ListSystemRowsAsync<SystemQueue>(Redis)).Items).Count(row => row.Jobs is not null) == 2);

        Assert.Equal([Mails, "bull:thumbnails"], rows.Select(row => row.Name));
        Assert.True(rows[0].Jobs is { Delayed: 8, Failed: >= 18, IsPaused: false, Workers: 1, ReadOnlyReason: null }, $"{rows[0].Jobs}");
        Assert.True(rows[1].Jobs is { Ready: 12, Failed: 0, IsPaused: true }, $"{rows[1].Jobs}");
        await time.UntilAsync(async () => (await client.GetOverviewAsync(Redis)).Queues is
            { Queues: 2, Depth: >= 12, DeadLetters: >= 18, FailedJobs: >= 18 } queues && queues.Rows.Any(row => row.Jobs?.Failed >= 18));
        await time.UntilAsync(async () =>
            (await client.GetProblemsAsync()).Items.Any(problem => problem is { Kind: ProblemKinds.JobsFailed, Subject: $"{Redis}/{Mails}" }));
        await HistoryTests.AwaitAsync(cluster, $"{Routes.Series}?query=quorate_system_job_paused", "bull:thumbnails");
        await HistoryTests.AwaitAsync(cluster, Routes.Past, """bull:thumbnails","ready":12""");

        await cluster.Api.PutAsync(Routes.Account("ada"), """{"roles":["developer:mine"]}""");
        var token = (await cluster.Api.PostAsync($"{Routes.Account("ada")}/tokens", "{}"))["token"].GetString();
        using var ada = new HttpClient { BaseAddress = cluster.Address, DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
        foreach (var path in (string[])[Routes.Past, Routes.Problems, Routes.Overview, $"{Routes.Series}?query=quorate_system_jobs"])
        {
            using var response = await ada.GetAsync(path);
            Assert.DoesNotContain("bull:", await response.Content.ReadAsStringAsync());
        }
    }

    [RedisFact]
    public async Task Redis_RequiresItsPassword_AndEndsWhenItIsDisposed()
    {
        var server = new DemoRedisServer(DemoRedisServer.Find()!);
        await using (server)
        {
            await server.WaitUntilListeningAsync(CancellationToken.None);
            using var connection = new TcpClient();
            await connection.ConnectAsync(server.Address);
            await connection.GetStream().WriteAsync("PING\r\n"u8.ToArray());
            using var reader = new StreamReader(connection.GetStream());

            Assert.StartsWith("-NOAUTH", await reader.ReadLineAsync());
        }

        Assert.True(server.Exited.IsCompletedSuccessfully);
    }
}
