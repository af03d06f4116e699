using System.Diagnostics;
using System.Text.Json;
using Quorate.Contracts;
using Quorate.Simulation.Time;
using Quorate.Soak.Clients;

namespace Quorate.Soak.Consortium;

/// <summary>
/// The soak of Byzantine mode. Each round has one fault, with clients on every member. After the requested rounds, a member changes its address, a fifth
/// joins and replaces a killed member's vote, and all five are killed.
/// </summary>
internal sealed class ConsortiumRun(SoakOptions options, MemberCluster cluster, string directory, TextWriter output, CancellationToken cancel)
{
    /// <summary>Acknowledged writes before a fault, and again after it.</summary>
    private const int MinWrites = 20;

    private readonly SeededRandom _random = new(options.Seed);
    private readonly List<Ledger> _ledgers = [];

    /// <returns>Whether everything held. If not, the data, logs and history are kept.</returns>
    public static async Task<bool> RunAsync(SoakOptions options, TextWriter output, CancellationToken cancel)
    {
        if (!OperatingSystem.IsLinux())
        {
            output.WriteLine("--byzantine needs Linux, because its relays read /proc.");
            return false;
        }

        var directory = Directory.CreateTempSubdirectory("quorate-soak-").FullName;
        output.WriteLine($"Byzantine mode, seed {options.Seed}, {options.Rounds} rounds before the final ones, in {directory}");
        using (var cluster = new MemberCluster(directory))
        {
            try
            {
                await new ConsortiumRun(options, cluster, directory, output, cancel).RunRoundsAsync();
            }
            catch (Exception error) when (error is SoakFailure || cancel.IsCancellationRequested)
            {
                output.WriteLine(error is SoakFailure ? $"FAILED: {error.Message}" : "stopped");
                await DescribeAsync(cluster, output);
                output.WriteLine($"  data, logs and history: {directory}");
                output.WriteLine($"  replay: {options.Replay(options.Rounds)}");
                return false;
            }
        }

        Directory.Delete(directory, recursive: true);
        return true;
    }

    private static async Task DescribeAsync(MemberCluster cluster, TextWriter output)
    {
        foreach (var member in cluster.Members)
        {
            member.Resume();
            var view = await member.Client.ConsortiumAsync(CancellationToken.None);
            output.WriteLine($"  {member.Name}: {(view is null ? "no response" : JsonSerializer.Serialize(view, ContractJson.Options))}");
        }
    }

    private async Task RunRoundsAsync()
    {
        var faults = new MemberFaults(cluster, _random.Fork(), options.Short, cancel);
        var cycle = faults.Cycle;
        Func<Task<string>>[] rounds =
        [
            .. Enumerable.Range(0, options.Rounds).Select(round => cycle[round % cycle.Count]),
            faults.MoveAsync, faults.JoinAsync, faults.KillFounderAsync, faults.KillAllAsync,
        ];
        cluster.Heal();
        await faults.UntilWritesAsync(cluster.Members);
        foreach (var fault in options.SkipsFinalRounds ? rounds[..options.Rounds] : rounds)
        {
            await RunRoundAsync(_ledgers.Count + 1, fault, faults);
        }

        foreach (var ledger in _ledgers)
        {
            await CheckAsync(ledger);
        }

        output.WriteLine($"all {cluster.Members.Count} members hold all {_ledgers.Sum(ledger => ledger.Count)} entries of the ledger");
    }

    private async Task RunRoundAsync(int number, Func<Task<string>> fault, MemberFaults faults)
    {
        var started = Stopwatch.GetTimestamp();
        var ledger = new Ledger($"soak/{number}/ledger/");
        _ledgers.Add(ledger);
        using var history = new History(Path.Combine(directory, $"history-{number}.jsonl"));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var workload = new Workload([.. cluster.Members.Select(member => member.Address)], number, history, ledger);
        var working = workload.RunAsync(_random.Fork(), stop.Token, cancel);
        string description;
        try
        {
            await UntilProgressAsync(ledger, working);
            description = await fault();
            cluster.Heal();
            await faults.UntilWritesAsync(cluster.Members);
            await UntilProgressAsync(ledger, working);
        }
        finally
        {
            await stop.CancelAsync();
            await working;
        }

        output.WriteLine(
            $"round {number}: {description} | {history.Completed} answered, {history.NotDone} refused, {history.Unknown} unknown, {ledger.Count} in the ledger"
            + $"; {Stopwatch.GetElapsedTime(started).TotalSeconds:F1} s");
        await Task.WhenAll(cluster.Members.Select(member => workload.ReadAllAsync(member.Client, cancel)));
        history.Check();
        await CheckAsync(ledger);
        await CheckAgreementAsync();
        File.Delete(history.FilePath);
    }

    /// <param name="working">Ends early only if a client has failed.</param>
    private Task UntilProgressAsync(Ledger ledger, Task working)
    {
        var goal = ledger.Count + MinWrites;
        return cluster.UntilAsync("the clients' writes are acknowledged", () => Task.FromResult(ledger.Count >= goal || working.IsCompleted), cancel);
    }

    private Task CheckAsync(Ledger ledger) => Task.WhenAll(cluster.Members.Select(member => cluster.UntilAsync(
        $"{member.Name} lists the ledger",
        async () =>
        {
            try
            {
                await ledger.CheckAsync(member.Client, cancel);
                return true;
            }
            catch (Exception error) when (KvClient.IsLost(error, cancel))
            {
                return false;
            }
        },
        cancel)));

    /// <summary>All members are honest, so no restart may make one sign twice or diverge.</summary>
    private async Task CheckAgreementAsync()
    {
        await cluster.UntilAsync("all members report the hash of their state", HashesAgreeAsync, cancel);
        foreach (var member in cluster.Members)
        {
            await cluster.UntilAsync($"{member.Name} is connected to all members, and all are running", () => IsSoundAsync(member), cancel);
        }

        async Task<bool> HashesAgreeAsync()
        {
            var report = await cluster.First.Client.ConsistencyAsync(cancel);
            return report?.Consistent is false
                ? throw new SoakFailure($"the members differ at entry {report.Index}")
                : report?.Nodes.Count(node => node.Hash is not null) == cluster.Members.Count;
        }

        async Task<bool> IsSoundAsync(Member member) => await member.Client.ConsortiumAsync(cancel) switch
        {
            { Evidence: [var evidence, ..] } => throw new SoakFailure($"{evidence.Member} signed twice at height {evidence.Height}"),
            { Divergences: [var divergence, ..] } => throw new SoakFailure($"{divergence.Member} diverged at entry {divergence.Entry}"),
            var view => view?.Members.Count(each => each is { IsConnected: true, Phase: MemberPhases.Running }) == cluster.Members.Count,
        };
    }
}
