using System.Diagnostics;
using System.Runtime.InteropServices;
using Quorate.Bench.Load;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench.Measure;

/// <summary>Fills a system, and restarts it after a SIGKILL and after a clean stop. Repeating either would need another fill.</summary>
internal static partial class Restart
{
    public const int ValueBytes = 100;

    private const int SigKill = 9;
    private const int SigTerm = 15;

    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(60);

    /// <summary>The rows that have the time from the start of the processes until the last key is readable.</summary>
    public static string[] TimeRows { get; } = ["Restart after SIGKILL", "Restart after a clean stop"];

    public static async Task MeasureAsync(IPeer peer, VersionTable table, CancellationToken cancel)
    {
        Progress.Say($"Filling {peer.Name}");
        await peer.StartAsync(cancel);
        await Memory.FillAsync(peer, Workload.Batches with { Written = Workload.Value[..ValueBytes] }, cancel);
        if (peer.Keys.Writes < peer.Keys.Count)
        {
            throw new BenchException($"{peer.Name} accepted only {peer.Keys.Writes} of {peer.Keys.Count} keys in time");
        }

        Progress.Say($"Restarting {peer.Name}");
        await StopAsync(peer, SigKill, cancel);
        await StartAsync(peer, TimeRows[0], table, cancel);
        table.Add("Clean stop", "s", peer.Name, await StopAsync(peer, SigTerm, cancel));
        await StartAsync(peer, TimeRows[1], table, cancel);
    }

    /// <summary>Sends a signal to all processes concurrently.</summary>
    /// <returns>The seconds until the last one had exited.</returns>
    private static async Task<double> StopAsync(IPeer peer, int signal, CancellationToken cancel)
    {
        var (processes, began) = (peer.Processes, Stopwatch.GetTimestamp());
        foreach (var process in processes)
        {
            if (Kill(process.Id, signal) != 0)
            {
                throw new BenchException($"{process.Name} has ended by itself");
            }
        }

        await Wait.UntilAsync($"{peer.Name} has stopped", StopLimit, _ => Task.FromResult(!processes.Any(IsRunning)), cancel);
        var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        if (peer is GatewayPeer)
        {
            // Releases the clients, which the next start replaces.
            await peer.DisposeAsync();
        }

        return seconds;
    }

    private static async Task StartAsync(IPeer peer, string row, VersionTable table, CancellationToken cancel)
    {
        var began = Stopwatch.GetTimestamp();
        await peer.StartAsync(cancel);
        var (key, expected) = peer.Keys.Latest;
        if (await peer.VersionAsync(key, cancel) != expected)
        {
            throw new BenchException($"{key} is missing in {peer.Name} after a restart");
        }

        table.Add(row, "s", peer.Name, Stopwatch.GetElapsedTime(began).TotalSeconds);
        foreach (var processes in peer.Processes.GroupBy(process => process.HoldsData ? "a node" : "the gateway"))
        {
            table.Add($"{row}, CPU of {processes.Key}", "s", peer.Name, Usage.CpuSecondsOf(processes) / processes.Count());
            table.Add($"{row}, memory of {processes.Key}", "MB", peer.Name, processes.Average(process => Memory.Look(process).ResidentMb));
        }
    }

    private static bool IsRunning(PeerProcess process) => Directory.Exists($"/proc/{process.Id}");

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int process, int signal);
}
