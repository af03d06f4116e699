using Quorate.Core.Raft;
using Quorate.Node.Commands;
using Quorate.Node.Tests.Access;

namespace Quorate.Node.Tests.Hosting;

public sealed class RefoundingTests : IDisposable
{
    private readonly TestCluster _cluster = new();

    [Fact]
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

    public void Dispose() => _cluster.Dispose();
}
