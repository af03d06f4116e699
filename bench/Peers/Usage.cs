using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;

namespace Quorate.Bench.Peers;

/// <summary>What processes have consumed since they started.</summary>
/// <param name="AllocatedBytes">Not a number if one of the processes is native code.</param>
/// <param name="CompilingSeconds">Time spent in the JIT compiler.</param>
internal readonly record struct Usage(double CpuSeconds, double AllocatedBytes, double CompilingSeconds)
{
    /// <summary>The environment that makes a .NET process report its usage.</summary>
    public static readonly IReadOnlyDictionary<string, string> Reporting =
        new Dictionary<string, string> { ["DOTNET_STARTUP_HOOKS"] = typeof(StartupHook).Assembly.Location };

    public static Usage operator -(Usage after, Usage before) =>
        new(after.CpuSeconds - before.CpuSeconds, after.AllocatedBytes - before.AllocatedBytes, after.CompilingSeconds - before.CompilingSeconds);

    /// <summary>User and system time, summed over the processes.</summary>
    public static double CpuSecondsOf(IEnumerable<PeerProcess> processes) => processes.Sum(each =>
    {
        using var process = Process.GetProcessById(each.Id);
        return process.TotalProcessorTime.TotalSeconds;
    });

    /// <summary>The bytes that the processes have sent to the storage layer.</summary>
    public static double WrittenBytesOf(IEnumerable<PeerProcess> processes) => processes
        .SelectMany(each => File.ReadLines($"/proc/{each.Id}/io"))
        .Where(line => line.StartsWith("write_bytes:", StringComparison.Ordinal))
        .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));

    /// <summary>Of processes that were started with <see cref="Reporting"/>.</summary>
    public static async Task<Usage> OfDotNetAsync(IReadOnlyList<PeerProcess> processes, CancellationToken cancel)
    {
        var (allocated, compiling, report) = (0.0, 0.0, new byte[StartupHook.ReportBytes]);
        foreach (var process in processes)
        {
            if (!RunsOnTheRuntime(process))
            {
                // Native code compiles nothing. It runs no startup hook, so its allocations are unknown.
                allocated = double.NaN;
                continue;
            }

            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(StartupHook.AddressOf(process.Id), cancel);
            await using var stream = new NetworkStream(socket);
            await stream.ReadExactlyAsync(report, cancel);
            allocated += BitConverter.ToDouble(report);
            compiling += BitConverter.ToDouble(report, sizeof(double));
        }

        return new Usage(CpuSecondsOf(processes), allocated, compiling);
    }

    private static bool RunsOnTheRuntime(PeerProcess process) =>
        File.ReadLines($"/proc/{process.Id}/maps").Any(line => line.EndsWith("/libcoreclr.so", StringComparison.Ordinal));
}
