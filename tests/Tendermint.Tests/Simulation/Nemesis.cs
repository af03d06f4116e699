namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>Injects the faults of the network and the machines until the world heals. They strike honest and faulty members alike.</summary>
internal sealed class Nemesis(World world)
{
    public void Start()
    {
        if (world.Scenario.SplitBrain)
        {
            var secondTwins = world.Processes.Where(process => world.Processes.Exists(other => other.Key == process.Key && other.Id < process.Id));
            world.Network.Partition(world.Honest.Where((_, i) => i % 2 == 1).Concat(secondTwins).Sum(process => 1 << process.Id), world.Chance(0.5));
        }
        else if (world.Scenario.Partitions)
        {
            Repeat(() => world.Network.Partition(world.Chance(0.3) ? 0 : world.Network.DrawSides(), world.Chance(0.5)));
        }

        if (world.Scenario.Outages)
        {
            Repeat(Outage);
        }
    }

    private void Repeat(Action fault) => world.After(world.Random.Next(50, 900), () =>
    {
        if (!world.IsHealed)
        {
            fault();
            Repeat(fault);
        }
    });

    private void Outage()
    {
        var (victim, durationMs) = (world.Pick(world.Processes), world.Random.Next(10, 1500));
        switch (world.Random.Next(5))
        {
            case 0:
                world.Processes.ForEach(process => process.Crash(world.Random.Next(10, 200)));
                break;
            case 1:
                victim.Pause(durationMs);
                break;
            case 2:
                victim.Abstain(durationMs);
                break;
            case 3:
                victim.Crash(durationMs);
                victim.LoseLastBlock();
                break;
            default:
                victim.Crash(durationMs);
                break;
        }
    }
}
