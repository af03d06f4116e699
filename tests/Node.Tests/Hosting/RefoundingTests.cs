using Quorate.Core.Raft;
using Quorate.Node.Commands;
using Quorate.Node.Storage;
using Quorate.Node.Tests.Access;

namespace Quorate.Node.Tests.Hosting;

public sealed class RefoundingTests : IDisposable
{
    private readonly TestCluster _cluster = new();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Refound_FromADirectoryThatIsBehind_GivesNoNumberAgain()
    {
        var survivor = _cluster.Nodes[0];
        _cluster.AwaitLeader();
        var last = 0L;
        await using (var client = _cluster.Client())
        {
            await client.PutAsync("k", "kept");
            Eventually.True(() => survivor.Host!.ReadState(state => state.Kv.Get("k")) is not null, "n1 has it");
            survivor.Stop();
            for (var i = 0; i < 20; i++)
            {
                last = await client.PutAsync("lost", $"{i}");
            }
        }

        _cluster.Nodes.Skip(1).ToList().ForEach(node => node.Stop());
        Assert.Equal(ExitCode.Fine, RefoundCommand.Run(_cluster.DataOf(survivor), TextWriter.Null, "two disks lost"));
        Assert.Contains("two disks lost", File.ReadAllText(Path.Combine(_cluster.DataOf(survivor), LocalActs.FileName)));

        survivor.Start();

        await using var after = _cluster.Client();
        Assert.True(await after.PutAsync("new", "1") > last);
        Assert.Equal(("kept", null), (await after.GetAsync("k"), await after.GetAsync("lost")));
        survivor.Stop();
        survivor.Start();
        Assert.Equal("1", await after.GetAsync("new"));
        Assert.Equal([survivor.Id], survivor.Host!.Status.Membership.Voters.Select(voter => voter.Name));
    }

    [Fact]
    public void NodeThatStartedOnAnEmptyDisk_IsNoSurvivor()
    {
        var kept = _cluster.AwaitLeader();
        Eventually.True(() => kept.Host!.Status.AppliedIndex.Value > 0, "the leader has applied an entry");
        _cluster.Nodes.ToList().ForEach(node => node.Stop());
        var empty = _cluster.Nodes.First(node => node != kept);
        _cluster.ReplaceDisk(empty);
        empty.Stop();
        var directory = _cluster.DataOf(empty);
        var identity = DirectoryIdentity.Read(directory);

        var refusal = Assert.Throws<DataDirectoryException>(() => RefoundCommand.Run(directory, TextWriter.Null));

        Assert.Contains("is empty", refusal.Message);
        Assert.Equal(identity!.Cluster, DirectoryIdentity.Read(directory)!.Cluster);
        Assert.Equal(ExitCode.Fine, VerifyCommand.Run(directory, TextWriter.Null));
        Assert.Throws<DataDirectoryException>(() => VerifyCommand.Run(directory, TextWriter.Null, isSurvivor: true));
        Assert.Equal(ExitCode.Fine, VerifyCommand.Run(_cluster.DataOf(kept), TextWriter.Null, isSurvivor: true));
    }

    public void Dispose() => _cluster.Dispose();
}
