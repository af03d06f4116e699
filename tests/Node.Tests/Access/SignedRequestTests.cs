using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Access;

namespace Quorate.Node.Tests.Access;

public sealed class SignedRequestTests
{
    [Fact]
    public async Task Request_id_that_another_member_copies_does_not_answer_the_request()
    {
        var (link, entries) = (new ScriptedLink("log"), new List<Entry>());
        await using var client = new ClusterClient([link], new ClusterClientOptions { Timeout = 2 * Eventually.Deadline }) { Member = "a" };
        ConsortiumMember[] members = [new("a", "A", 1, new string('a', 64), []), new("b", "B", 1, new string('b', 64), [])];
        new Sequencer().Found(new GenesisState("cluster", 0, members, [], 1 << 20, FormatTable.Newest, 1000), entries);
        link.Lead(term: 1);
        link.Deliver([.. entries]);
        var write = client.ExecuteAsync(new AccessPut(AccessKind.Account, "alice", [], null), WriteOptions.None, default);
        var command = Assert.Single(link.Proposals).Command;
        var forged = CommandCodec.Encode(CommandCodec.Decode(command, out _) with { Command = new AccessDelete(AccessKind.Account, "alice") });
        var last = entries[^1];

        link.Deliver(last with { Index = last.Index + 1, Data = forged, Signer = "b" }, last with { Index = last.Index + 2, Data = command, Signer = "a" });

        Assert.IsType<AccessResult.Written>(await write);
        link.Restore(StateSnapshot.Read(client.Peek(state => state.Freeze()).Records()));
        Assert.NotNull(client.Peek(state => state.Access.Get(AccessKind.Account, "alice")));
    }
}
