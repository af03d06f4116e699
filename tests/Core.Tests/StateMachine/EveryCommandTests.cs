using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Replication;
using Quorate.Core.Tests.StateMachine.Formats;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>Every command that there is, with arguments that nobody thought about: a new one takes part by being there.</summary>
public sealed class EveryCommandTests
{
    private const int Rounds = 6;
    private const int FirstCommands = 10;

    [Fact]
    public void Apply_InAnyOrder_LeavesAStateThatReplicasAndSnapshotsAgreeOn()
    {
        var (replica, types) = (new Replica(), Samples.TypesOf<Command>());
        for (var i = 0; i < Rounds * types.Count; i++)
        {
            // Coprime to the number of types or not: within the rounds each type has its turns, every time after others.
            var type = types[(i + (i / types.Count * 31)) % types.Count];
            replica.Advance(5);
            replica.Apply(Sample(type, i), key: i % 7 == 0 ? $"retry{i}" : null);
            if (i % types.Count % 20 == 0)
            {
                Assert.Equal((type, replica.State.Freeze().Hash()), (type, replica.Restarted().State.Freeze().Hash()));
            }
        }

        Assert.Equal(replica.State.Freeze().Hash(), replica.Twin().State.Freeze().Hash());
    }

    /// <summary>A table that was hardly used leaves records out of a snapshot: what the first command changed, and later answers show, must not be among them.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public void Apply_AsTheFirstCommand_IsNotForgottenBySnapshots()
    {
        // What a follower loads is in no snapshot, and it takes none meanwhile.
        var types = Samples.TypesOf<Command>().Where(type => type != typeof(ReplicaReset)).ToList();
        var following = types.ConvertAll(type => Sample(type, FirstCommands));
        foreach (var first in types.SelectMany(type => Enumerable.Range(0, FirstCommands).Select(number => Sample(type, number))))
        {
            var replica = new Replica();
            replica.Apply(new FormatRaise(FormatTable.Newest));
            replica.Apply(first);
            var restarted = replica.Restarted();
            foreach (var next in following)
            {
                replica.Apply(next, key: next.GetType().Name);
                restarted.Apply(next, key: next.GetType().Name);
            }

            Assert.Equal((first, replica.State.Freeze().Hash()), (first, restarted.State.Freeze().Hash()));
        }
    }

    private static Command Sample(Type type, int number) => (Command)Samples.Make(type, $"{Samples.NameOf(type)}{number}");
}
