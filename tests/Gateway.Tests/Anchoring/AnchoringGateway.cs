using System.Security.Cryptography;
using System.Text.Json;
using Quorate.Byzantine.Storage;
using Quorate.Client;
using Quorate.Gateway.Tests.CliCommands;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Gateway.Tests.Anchoring;

/// <summary>A cluster of one member that posts anchors. Each start begins a new history with the same genesis and keys.</summary>
internal sealed class AnchoringGateway : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-anchoring-").FullName;
    private readonly string _member;
    private HttpClient? _http;
    private ClusterFixture? _running;
    private string[] _settings = [];

    public AnchoringGateway()
    {
        _member = PathOf("member");
        Genesis = new Genesis("test", 1, [new GenesisMember("alpha", "Alpha", MemberDirectory.Initialize(_member))]);
        File.WriteAllText(PathOf("genesis.json"), Genesis.ToJson());
        File.WriteAllText(PathOf("anchor.key"), $"0x{Key}\r\n");
    }

    public string Key { get; } = "00" + RandomNumberGenerator.GetHexString(62, lowercase: true);

    public Genesis Genesis { get; }

    public ClusterFixture Cluster => _running!;

    public QuorateClient Client => new(_http!);

    public string Account { get; private set; } = null!;

    public string PathOf(string name) => Path.Combine(_directory, name);

    public async Task StartAsync(string url, int chainId = Anvil.ChainId, params string[] settings)
    {
        var data = PathOf($"{Guid.NewGuid():N}");
        foreach (var file in Directory.GetFiles(_member, "*", SearchOption.AllDirectories))
        {
            var copy = new FileInfo(Path.Combine(data, Path.GetRelativePath(_member, file)));
            copy.Directory!.Create();
            File.Copy(file, copy.FullName);
        }

        _settings =
        [
            $"--Consensus:Genesis={PathOf("genesis.json")}", $"--Cluster:DataDirectory={data}", "--Deployment:Listen=127.0.0.1:0", $"--Anchoring:Url={url}",
            $"--Anchoring:ChainId={chainId}", $"--Anchoring:KeyFile={PathOf("anchor.key")}", "--Anchoring:Interval=1s", .. settings,
        ];
        await RestartAsync();
    }

    /// <summary>Keeps the history.</summary>
    public async Task RestartAsync()
    {
        await StopAsync();
        _running = await ClusterFixture.StartAsync(_settings);
        _http = new HttpClient { BaseAddress = _running.Address };
        Account = (await AwaitAsync(_ => true)).Account;
    }

    public async Task<AnchoringView> AwaitAsync(Func<AnchoringView, bool> condition)
    {
        AnchoringView? view = null;
        var error = await Record.ExceptionAsync(
            () => Eventually.HoldsAsync(async () => condition(view = (await Client.GetConsortiumAsync()).Anchoring!)));
        Assert.True(error is null, $"{view} {error}");
        return view!;
    }

    public Task AwaitProblemAsync(string kind, bool isPresent = true) =>
        Eventually.HoldsAsync(async () => (await Client.GetProblemsAsync()).Items.Any(problem => problem.Kind == kind) == isPresent);

    /// <summary>Writes a key and saves the receipt under that name.</summary>
    /// <returns>The height of the receipt's header.</returns>
    public async Task<long> WriteAsync(string name)
    {
        var id = "";
        await Client.WithReceipts(each => id = each).PutKeyAsync(name, JsonElement.Parse("1"));
        var json = await _http!.GetStringAsync(Routes.Receipt(id));
        await File.WriteAllTextAsync(PathOf(name), json);
        return Receipt.Parse(json).Result.Header.Header.Height;
    }

    public async Task<Shell.Outcome> VerifyAsync(string name, string options)
    {
        using var shell = new Shell(Cluster);
        return await shell.RunAsync($"cd {_directory}; quorate verify {name} --genesis genesis.json {options}");
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private async Task StopAsync()
    {
        _http?.Dispose();
        await (_running?.DisposeAsync() ?? Task.CompletedTask);
        _running = null;
    }
}
