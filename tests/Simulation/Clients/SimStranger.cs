using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.StateMachine.Replication;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.Tests.StateMachine.Formats;
using Quorate.Simulation.Running;
using Quorate.Simulation.Time;

namespace Quorate.Simulation.Clients;

/// <summary>Asks for anything that there is, with arguments that nobody thought about: a new command takes part by being there. All replicas must make the same of it.</summary>
internal sealed class SimStranger
{
    private const double ThinkTime = 40 * Duration.Millisecond;

    /// <summary>All but what is about the cluster, may be somebody else's, or stands only in the log of a follower, which takes no snapshot while it loads one.</summary>
    private static readonly Type[] Commands =
    [
        .. Samples.TypesOf<Command>().Where(type =>
            type.Namespace != typeof(NodeRegister).Namespace && type.Namespace != typeof(MemberPut).Namespace
            && type != typeof(QuotaSet) && type != typeof(FormatRaise) && type != typeof(RequestWithdraw) && type != typeof(SessionClose) && type != typeof(EventRoute)
            && type != typeof(ReplicaReset)),
    ];

    private readonly World _world;
    private readonly SeededRandom _random;
    private int _asked;

    public SimStranger(World world, SeededRandom random)
    {
        (_world, _random) = (world, random);
        Rest();
    }

    private void Rest() => _world.Time.After(_random.Exponential(ThinkTime), Act);

    private void Act()
    {
        var type = _random.Pick(Commands);
        var command = (Command)Samples.Make(type, $"{Samples.NameOf(type)}{++_asked}");
        _random.Pick(_world.Gateways).Execute(command.WithoutWaiting, null, _random.Chance(0.2) ? $"stranger-{_asked}" : null, _ => Rest());
    }
}
