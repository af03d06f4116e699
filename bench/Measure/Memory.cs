using System.Globalization;
using Quorate.Bench.Load;
using Quorate.Bench.Peers;

namespace Quorate.Bench.Measure;

/// <summary>Resident memory of a peer's processes while it holds many keys.</summary>
internal static class Memory
{
    private const int Writers = 4;
    private static readonly TimeSpan FillLimit = TimeSpan.FromMinutes(5);

    /// <summary>Writes every key of the peer's ring once.</summary>
    public static async Task FillAsync(IPeer peer, Workload batches, CancellationToken cancel) =>
        LoadClient.Use(await peer.ConnectAsync(batches, Writers, cancel), clients => EventLoop.Run(clients, FillLimit, cancel, most: peer.Keys.Count));

    public static IReadOnlyList<ProcessMemory> Look(IPeer peer) => [.. peer.Processes.Select(Look)];

    public static ProcessMemory Look(PeerProcess process)
    {
        var lines = File.ReadAllLines($"/proc/{process.Id}/status");
        return new ProcessMemory(process.Name, process.HoldsData, Megabytes("VmRSS:"), Megabytes("RssAnon:"));

        double Megabytes(string name) =>
            double.Parse(lines.Single(line => line.StartsWith(name, StringComparison.Ordinal)).Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture) * 1024 / 1e6;
    }
}

/// <param name="ResidentMb">All resident pages, those of mapped files included; megabytes of 10^6 bytes.</param>
/// <param name="AnonymousMb">Those that no file backs.</param>
internal sealed record ProcessMemory(string Name, bool HoldsData, double ResidentMb, double AnonymousMb);
