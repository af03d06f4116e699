using Quorate.Bench.Load;
using Quorate.Bench.Peers;

namespace Quorate.Bench.Measure;

/// <summary>Somebody who takes part: how its clients run, and what proves their work.</summary>
/// <param name="RunAsync">Lets so many clients repeat their cycle for so long.</param>
/// <param name="WhyInvalidAsync">Looks at the server after a run in which so much was done; null when all is as it must be.</param>
internal sealed record Contender(
    string Name,
    Func<int, TimeSpan, CancellationToken, Task<LoadResult>> RunAsync,
    Func<long, CancellationToken, Task<string?>> WhyInvalidAsync)
{
    /// <summary>The system whose CPU time and allocations are recorded; null: none.</summary>
    public IPeer? Peer { get; init; }

    /// <summary>A workload on the peer's ring of keys. The version of the latest key proves that the peer applied the writes.</summary>
    public static Contender OfKeys(IPeer peer, Workload workload) => OfConnections(
        peer.Name,
        (connections, cancel) => peer.ConnectAsync(workload, connections, cancel),
        async (_, cancel) =>
        {
            var (key, expected) = peer.Keys.Latest;
            var version = await peer.VersionAsync(key, cancel);
            return version == expected ? null : $"{key} has version {version} after {expected} writes";
        }) with { Peer = peer };

    /// <summary>Clients with a connection each; the generator is an <see cref="EventLoop"/>.</summary>
    /// <param name="connectAsync">Connects so many clients, each ready to begin.</param>
    public static Contender OfConnections(
        string name, Func<int, CancellationToken, Task<IReadOnlyList<LoadClient>>> connectAsync, Func<long, CancellationToken, Task<string?>> whyInvalidAsync)
    {
        return new Contender(name, RunAsync, whyInvalidAsync);

        async Task<LoadResult> RunAsync(int connections, TimeSpan duration, CancellationToken cancel)
        {
            return LoadClient.Use(await connectAsync(connections, cancel), clients => EventLoop.Run(clients, duration, cancel));
        }
    }
}

/// <summary>Rounds of clients that repeat a cycle of requests, the contenders taking turns.</summary>
/// <param name="leastWarmUpRounds">The round lengths for which a system with a JIT compiler warms up before it can count as steady.</param>
internal sealed class Cycles(IReadOnlyList<Contender> contenders, int rounds, int seconds, int leastWarmUpRounds = 0)
{
    /// <summary>A single connection takes too long to make a runtime compile what is used often.</summary>
    private const int WarmUpConnections = 64;

    /// <summary>A warm-up ends this many round lengths after its minimum, steady or not.</summary>
    private const int MostWarmUpRounds = 5;

    /// <summary>The rate is steady when it grows by less than this share, and the JIT compiler runs for less than this share of the time.</summary>
    private const double SteadyShare = 0.05;

    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, WarmUp> _warmUps = [];

    /// <summary>The first call warms up each contender.</summary>
    public async Task<IReadOnlyDictionary<string, CycleFigures>> MeasureAsync(int connections, CancellationToken cancel)
    {
        var results = contenders.ToDictionary(contender => contender.Name, _ => new List<Round>());
        foreach (var contender in contenders.Where(contender => !_warmUps.ContainsKey(contender.Name)))
        {
            _warmUps[contender.Name] = await WarmUpAsync(contender, Math.Max(connections, WarmUpConnections), cancel);
        }

        foreach (var contender in Turns.Of(contenders, rounds))
        {
            results[contender.Name].Add(await RunAsync(contender, connections, TimeSpan.FromSeconds(seconds), cancel));
        }

        return results.ToDictionary(result => result.Key, result => new CycleFigures(result.Value, _warmUps[result.Key]));
    }

    private async Task<WarmUp> WarmUpAsync(Contender contender, int connections, CancellationToken cancel)
    {
        var slices = new List<Round>();
        do
        {
            slices.Add(await RunAsync(contender, connections, Slice, cancel));
        }
        while (!IsSteady() && slices.Count < (leastWarmUpRounds + MostWarmUpRounds) * seconds);

        return new WarmUp(slices[0].Load.PerSecond, slices.Count, IsSteady());

        bool IsSteady() => slices.Count >= 2 * seconds
            && (slices.Count >= leastWarmUpRounds * seconds || slices[0].Used?.CompilingSeconds is null or 0)
            && slices[^seconds..].TrueForAll(slice => (slice.Used?.CompilingSeconds ?? 0) < SteadyShare * Slice.TotalSeconds)
            && slices[^seconds..].Sum(slice => slice.Load.PerSecond) < (1 + SteadyShare) * slices[^(2 * seconds)..^seconds].Sum(slice => slice.Load.PerSecond);
    }

    private static async Task<Round> RunAsync(Contender contender, int connections, TimeSpan duration, CancellationToken cancel)
    {
        var before = await UsageAsync();
        var load = await contender.RunAsync(connections, duration, cancel);
        var used = await UsageAsync() - before;
        return new Round(load, used, load.PerSecond > 0 ? await contender.WhyInvalidAsync(load.Done, cancel) : "nothing was done");

        async Task<Usage?> UsageAsync() => contender.Peer is { } peer ? await peer.UsageAsync(cancel) : null;
    }
}
