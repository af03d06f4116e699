using System.Globalization;

namespace Quorate.Bench;

/// <summary>What to measure, how long, and where to put things.</summary>
/// <param name="Rounds">Rounds per workload, number of connections and peer.</param>
/// <param name="Seconds">Length of a round.</param>
/// <param name="Failovers">Leaders killed per cluster.</param>
/// <param name="Cli">Other forms of the <c>quorate</c> command to measure.</param>
/// <param name="DataRoot">Where the data directories go; must be on the disk that is to be measured.</param>
/// <param name="Earlier">A checkout of an earlier version, built as this one is, to measure beside it; null: none.</param>
/// <param name="OutputDirectory">Where the report goes.</param>
internal sealed record BenchOptions(
    bool Quick, IReadOnlySet<string> Only, int Rounds, int Seconds, int Failovers, IReadOnlyList<string> Cli, string DataRoot, string? Earlier,
    string OutputDirectory)
{
    /// <summary>The parts that share one <see cref="Peers.Lineup"/>.</summary>
    public static readonly string[] LineupParts = ["writes", "latency", "memory", "reads", "locks", "batch", "cli", "failover", "subscribers", "contention"];

    private static readonly string[] DefaultParts = ["limits", "start", "console", "idle", "restart", "push", .. LineupParts];

    private static readonly string[] OtherParts =
    [
        "queues", "raft", "snapshot", "longqueue", "blobs", "regions", "flood", "signin", "tls", "archive", "engine", "observing", "workflows",
        "procedures", "ledger", "byzantine", "kafka", "redis", "discovery", "kafka-groups", "jobs", "opening", "celery", "past",
        "watching", "retries", "objects", "stability",
    ];

    private static readonly string[] Parts = [.. DefaultParts, .. OtherParts, "earlier"];

    /// <summary>The length of each load of the part <c>stability</c>.</summary>
    public int StabilitySeconds { get; private init; }

    public static string Help => $"""
        Measures Quorate and its peers (etcd, RabbitMQ, Redis, rsync, DotNext.Net.Cluster) side by side on this machine.

        Usage: bench/compare.sh [options]

          --quick               2 rounds of 1 s, 3 failovers, 25 console tabs, and a restart with 100,000 keys
          --only A,B            the parts to run
                                default: {string.Join(' ', DefaultParts)}
                                others: {string.Join(' ', OtherParts)}
          --all                 run all parts
          --rounds N            rounds per row, 1 to 1000 (default 3)
          --seconds N           seconds per round, 1 to 600 (default 2); for stability, per load (default 600)
          --earlier DIR         include an earlier version in the default parts. DIR is its checkout, built with
                                dotnet build -c Release. --only earlier means writes, locks and failover
          --cli FILE            also time this quorate command, such as the released file; repeatable
          --data DIR            where the clusters keep their data meanwhile (default artifacts/bench); not a RAM disk
          --output DIR          where the report goes (default artifacts/bench)
          --help                this text
        """;

    /// <summary>The limits stand beside consensus alone, and so come with it.</summary>
    public bool Includes(string part) => Only.Count == 0
        ? DefaultParts.Contains(part)
        : Only.Contains(part) || (part == "limits" && Only.Contains("raft")) || (part is "writes" or "locks" or "failover" && Only.Contains("earlier"));

    /// <exception cref="BenchException">An option is wrong; the message says which.</exception>
    public static BenchOptions Parse(string[] arguments, string repository)
    {
        var quick = false;
        var only = new HashSet<string>(StringComparer.Ordinal);
        var cli = new List<string>();
        int? rounds = null, seconds = null;
        string? data = null, earlier = null, output = null;
        for (var i = 0; i < arguments.Length; i++)
        {
            switch (arguments[i])
            {
                case "--quick":
                    quick = true;
                    break;
                case "--only":
                    only.UnionWith(Value(arguments, ref i).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
                    break;
                case "--all":
                    only.UnionWith([.. DefaultParts, .. OtherParts]);
                    break;
                case "--cli":
                    cli.Add(Path.GetFullPath(Value(arguments, ref i)));
                    break;
                case "--rounds":
                    rounds = Number(arguments, ref i, 1000);
                    break;
                case "--seconds":
                    seconds = Number(arguments, ref i, 600);
                    break;
                case "--data":
                    data = Value(arguments, ref i);
                    break;
                case "--earlier":
                    earlier = Path.GetFullPath(Value(arguments, ref i));
                    break;
                case "--output":
                    output = Value(arguments, ref i);
                    break;
                default:
                    throw new BenchException($"'{arguments[i]}' is not an option. See --help.");
            }
        }

        if (only.Except(Parts).FirstOrDefault() is { } unknown)
        {
            throw new BenchException($"--only knows {string.Join(", ", Parts)}, but not '{unknown}'.");
        }

        if (only.Contains("earlier") && earlier is null)
        {
            throw new BenchException("--only earlier needs --earlier DIR, the checkout to compare with.");
        }

        var scratch = Path.Combine(repository, "artifacts", "bench");
        return new BenchOptions(
            quick, only, rounds ?? (quick ? 2 : 3), seconds ?? (quick ? 1 : 2), quick ? 3 : 5, cli,
            Path.GetFullPath(data ?? scratch), earlier, Path.GetFullPath(output ?? scratch))
        {
            StabilitySeconds = seconds ?? (quick ? 15 : 600),
        };
    }

    private static string Value(string[] arguments, ref int i) =>
        i + 1 < arguments.Length ? arguments[++i] : throw new BenchException($"{arguments[i]} needs a value. See --help.");

    private static int Number(string[] arguments, ref int i, int most)
    {
        var name = arguments[i];
        return int.TryParse(Value(arguments, ref i), NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= 1 && number <= most
            ? number
            : throw new BenchException($"{name} must be a whole number from 1 to {most}.");
    }
}
