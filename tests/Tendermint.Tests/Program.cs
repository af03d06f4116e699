using System.Collections.Concurrent;
using System.Diagnostics;
using Quorate.Tendermint.Tests.Simulation;

const int MaxFailures = 10;
const string Usage = "usage: (--seeds N [--from S] | --seed S) [--scenario stake|sharing] [--mutation NAME]. A single seed prints its trace.";

var (count, from, isTraced, scenario, mutation) = (0, 1, false, "", Mutation.None);
foreach (var pair in args.Chunk(2))
{
    var isValid = pair switch
    {
        ["--seeds", var text] => int.TryParse(text, out count),
        ["--from", var text] => int.TryParse(text, out from),
        ["--seed", var text] => isTraced = int.TryParse(text, out from),
        ["--scenario", var text] => (scenario = text) is "stake" or "sharing",
        ["--mutation", var text] => Enum.TryParse(text, out mutation) && Enum.IsDefined(mutation),
        _ => false,
    };
    if (!isValid)
    {
        Console.Error.WriteLine($"Invalid argument '{string.Join(' ', pair)}'.\n{Usage}");
        return 2;
    }
}

if ((count = isTraced ? 1 : count) <= 0)
{
    Console.Error.WriteLine(Usage);
    return 2;
}

var (totals, finished, failures, watch) = (new ConcurrentDictionary<string, long>(), 0, 0, Stopwatch.StartNew());
var seeds = Partitioner.Create(Enumerable.Range(from, count), EnumerablePartitionerOptions.NoBuffering);
Parallel.ForEach(seeds, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, (seed, loop) =>
{
    var chosen = scenario switch { "stake" => Scenario.WithStake(seed), "sharing" => Scenario.WithSharing(seed), _ => Scenario.Of(seed) };
    var world = new World(chosen, mutation, isTraced ? Console.Out : null);
    if (world.Run() is { } failure)
    {
        Console.WriteLine($"FAILED {world.Scenario}\n  {failure.Message}");
        if (Interlocked.Increment(ref failures) >= MaxFailures)
        {
            loop.Stop();
        }
    }

    if (Interlocked.Increment(ref finished) is var done && done % 1000 == 0)
    {
        Console.WriteLine($"{done} seeds after {watch.Elapsed.TotalSeconds:F0} s");
    }

    world.Count($"seeds with {world.Scenario.Weights.Length} members");
    foreach (var (name, amount) in world.Counts)
    {
        totals.AddOrUpdate(name, amount, (_, sum) => sum + amount);
    }
});
Console.WriteLine(string.Join('\n', totals.OrderBy(each => each.Key, StringComparer.Ordinal).Select(each => $"{each.Value,10} {each.Key}")));
Console.WriteLine($"{finished} seeds, {failures} failed, {watch.Elapsed.TotalSeconds:F1} s");
return failures == 0 ? 0 : 1;
