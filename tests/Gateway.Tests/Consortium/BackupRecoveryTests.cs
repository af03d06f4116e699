using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Tests.CliCommands;

namespace Quorate.Gateway.Tests.Consortium;

[Trait("Category", "Slow")]
public sealed class BackupRecoveryTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-recovery-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [LinuxFact(Needs.Shell)]
    public async Task Backup_OfARunningCluster_StartsANewGenesis_AndNoRaftNode()
    {
        await WithGatewayAsync(["--Deployment:Mode=P2P", "--Cluster:Embedded:Nodes=1"], async (client, run) =>
        {
            await client.PutKeyAsync("order", JsonElement.Parse("17"));
            (await run("quorate backup old.tar")).Succeeded();
            (await run("quorate restore old.tar --data raft --offline")).Failed(1, "Byzantine mode");
            const string Create = "quorate genesis create new.json --name again --member m1:org1:$(quorate consortium init new) --from-backup old.tar";
            (await run($"{Create} && quorate restore old.tar --data new --genesis new.json")).Succeeded();
        });

        string[] settings = [$"--Consensus:Genesis={_directory}/new.json", $"--Cluster:DataDirectory={_directory}/new", "--Deployment:Listen=127.0.0.1:0"];
        await WithGatewayAsync(settings, async (client, run) =>
        {
            Assert.Equal(17, (await client.GetKeyAsync("order")).Value?.GetInt32());
            (await run("quorate backup copy.tar --data new --genesis new.json")).Failed(1, "in use");
            (await run("quorate kv put order 18 --receipt receipt.json && quorate verify receipt.json --genesis new.json")).Succeeded();
            (await run("""sed 's/"id": *"/&9/' receipt.json | quorate verify --genesis new.json""")).Failed(1, "'id'");
        });

        await BackUpStoppedMemberAsync();
    }

    private async Task BackUpStoppedMemberAsync()
    {
        var backup = $"backup '{_directory}/last.tar' --data '{_directory}/new'";
        (await InProcess.OfflineAsync(backup)).Failed(64, "require each other");

        var saved = (await InProcess.OfflineAsync($"{backup} --genesis '{_directory}/new.json' -o json")).Succeeded();

        var key = (await InProcess.OfflineAsync($"consortium init '{_directory}/third'")).Succeeded().Trim();
        var restored = await InProcess.OfflineAsync($"""
            genesis create '{_directory}/third.json' --name third --member m1:org1:{key} --from-backup '{_directory}/last.tar'
            restore '{_directory}/last.tar' --data '{_directory}/third' --genesis '{_directory}/third.json'
            genesis show '{_directory}/third.json'
            """);
        Assert.Matches($"backup +{JsonElement.Parse(saved).GetProperty("sha256")}", restored.Succeeded());
        var other = $"restore '{_directory}/old.tar' --data '{_directory}/other' --genesis '{_directory}/third.json'";
        (await InProcess.OfflineAsync(other)).Failed(1);
    }

    private async Task WithGatewayAsync(string[] settings, Func<QuorateClient, Func<string, Task<Shell.Outcome>>, Task> use)
    {
        var gateway = await ClusterFixture.StartAsync(["--Auth:Mode=Tokens", .. settings]);
        try
        {
            using var http = new HttpClient { BaseAddress = gateway.Address };
            using var shell = new Shell(gateway);
            await use(new QuorateClient(http, gateway.Token), command => shell.RunAsync($"cd {_directory}; {command}"));
        }
        finally
        {
            await gateway.DisposeAsync();
        }
    }
}
