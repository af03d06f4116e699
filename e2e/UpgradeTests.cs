using System.Net;
using System.Net.Http.Json;
using Quorate.Client;

namespace Quorate.EndToEnd;

/// <summary>The steps of docs/operations/upgrade.md, with nodes of the version before beside those of this one.</summary>
public sealed class UpgradeTests : IAsyncLifetime
{
    private static readonly string Ballast = new('x', 900_000);

    private readonly TempDirectory _data = new();
    private readonly Dictionary<string, int> _ports = new() { ["n1"] = FreePort.Next(), ["n2"] = FreePort.Next(), ["n3"] = FreePort.Next() };
    private readonly Dictionary<string, LocalServer> _nodes = [];

    private string Members => string.Join(',', _ports.Select(node => $"{node.Key}=127.0.0.1:{node.Value}"));

    [EarlierVersionFact]
    public async Task Cluster_goesForwardAndBackWhileItServes_untilTheUpgradeIsFinished()
    {
        string[] earlier = [await EarlierVersion.BuildNodeAsync()], current = [Paths.NodeAssembly], finishing = [.. current, "--format", $"{EarlierVersion.Format + 1}"];
        await StartAllAsync(earlier);
        await using var gateway = await Gateway.StartAsync("--members", Members);
        await using var writer = new SteadyWriter(gateway);
        await FormatIsAsync(gateway, EarlierVersion.Format);

        await RollAsync(current, "n1", "n2", "n3");
        await NothingNewIsWrittenAsync();

        // After a power cut all replay their logs, which begin as those of a new cluster do.
        _nodes.Values.ToList().ForEach(node => node.Kill());
        await StartAllAsync(current);
        await AllAgreeAsync();
        await NothingNewIsWrittenAsync();

        // The earlier version has to read this one's snapshots as well as its log.
        await EventuallyAsync(
            async () =>
            {
                await gateway.PutAsync("ballast", Ballast);
                return _ports.Keys.All(HasSnapshot);
            },
            "every node has taken a snapshot");
        await RollAsync(earlier, "n1", "n2", "n3");

        await RollAsync(finishing, "n1", "n2");
        await EventuallyAsync(async () => (await gateway.Client.TransferLeadershipAsync("n1")).Leader == "n1", "a new node leads an old one");
        await AllAgreeAsync();
        await NothingNewIsWrittenAsync();

        await RollAsync(finishing, "n3");
        await FormatIsAsync(gateway, EarlierVersion.Format + 1);
        (await DefineWorkflowAsync()).EnsureSuccessStatusCode();
        await AllAgreeAsync();
        await writer.ExpectNothingLostAsync();

        async Task RollAsync(string[] program, params string[] ids)
        {
            foreach (var id in ids)
            {
                await StartAsync(id, program);
                await AllAgreeAsync();
            }
        }

        async Task AllAgreeAsync()
        {
            await writer.ExpectProgressAsync();
            await AgreeAsync(gateway);
        }

        async Task NothingNewIsWrittenAsync()
        {
            using var refused = await DefineWorkflowAsync();
            Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
            Assert.Contains(ErrorCodes.ClusterUpgrading, await refused.Content.ReadAsStringAsync());
            Assert.DoesNotContain("a-new-kind", await ReadLogAsync());
        }

        Task<HttpResponseMessage> DefineWorkflowAsync() => gateway.Http.SendAsync(new(HttpMethod.Put, "/api/v1/workflows/a-new-kind")
        {
            Headers = { { "Idempotency-Key", "define" } },
            Content = JsonContent.Create(new { steps = new[] { new { name = "ship" } } }),
        });
    }

    [EarlierVersionFact]
    public async Task NodesInsideAGateway_keepTheirFormat_untilTheyAreToldToFinish()
    {
        await StartAllAsync([await EarlierVersion.BuildNodeAsync()]);
        await ExpectAsync(EarlierVersion.Format, "--members", Members);
        _nodes.Values.ToList().ForEach(node => node.Kill());

        await ExpectAsync(EarlierVersion.Format, "--data", _data.Path);
        await ExpectAsync(EarlierVersion.Format + 1, "--data", _data.Path, "--format", $"{EarlierVersion.Format + 1}");

        static async Task ExpectAsync(int format, params string[] arguments)
        {
            await using var gateway = await Gateway.StartAsync(arguments);
            await AgreeAsync(gateway);
            await FormatIsAsync(gateway, format);
        }
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_nodes.Values.Select(node => node.DisposeAsync().AsTask()));
        _data.Dispose();
    }

    private static Task AgreeAsync(Gateway gateway) => EventuallyAsync(
        async () => await gateway.Client.CheckConsistencyAsync() is { Consistent: true } report && report.Nodes.Count(node => node.Hash is not null) == 3, "all nodes hold the same state");

    private static Task FormatIsAsync(Gateway gateway, int version) => EventuallyAsync(
        async () => (await gateway.Client.GetSettingsAsync()).Items.Single(setting => setting.Key == "format").Value == $"{version}", $"the format is {version}");

    /// <summary>Sits out elections.</summary>
    private static Task EventuallyAsync(Func<Task<bool>> condition, string what) => Deadlines.EventuallyAsync(
        async () =>
        {
            try
            {
                return await condition();
            }
            catch (QuorateException e) when (e.Code is ErrorCodes.NoQuorum or ErrorCodes.TransferFailed)
            {
                return false;
            }
        },
        what);

    /// <summary>Which of the names that the test uses are on the nodes' disks. There are always keys, or grep fails.</summary>
    private Task<string> ReadLogAsync() => LocalServer.RunAsync("grep", "-rahoE", "a-new-kind|steady/000000", _data.Path);

    private bool HasSnapshot(string id) =>
        new DirectoryInfo(Path.Combine(_data.Path, id)).EnumerateFiles("*.snap", SearchOption.AllDirectories).Any(file => file.Exists && file.Length > Ballast.Length);

    private async Task StartAllAsync(string[] program)
    {
        foreach (var id in _ports.Keys)
        {
            await StartAsync(id, program);
        }
    }

    private async Task StartAsync(string id, string[] program)
    {
        if (_nodes.Remove(id, out var running))
        {
            await running.DisposeAsync();
        }

        _nodes[id] = new("dotnet", _ports[id], [.. program, "--id", id, "--listen", $"127.0.0.1:{_ports[id]}", "--peers", Members, "--data", Path.Combine(_data.Path, id)]);
        await _nodes[id].StartAgainAsync();
    }
}
