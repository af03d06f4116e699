using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Quorate.Bench.Peers;

namespace Quorate.Bench.Push;

/// <summary>Measurements of another process that are finer than <see cref="Usage"/>.</summary>
internal static partial class ProcessProbe
{
    private const int MostCompilerChecks = 12;

    private static readonly TimeSpan CompilerCheck = TimeSpan.FromMilliseconds(250);

    /// <summary>Waits up to 3 seconds until the JIT compiler takes less than 5% of the time. It recompiles hot code in the background after a load.</summary>
    public static async Task AwaitCompilerAsync(PeerProcess process, CancellationToken cancel)
    {
        for (var check = 0; check < MostCompilerChecks; check++)
        {
            var before = await Usage.OfDotNetAsync([process], cancel);
            await Task.Delay(CompilerCheck, cancel);
            if ((await Usage.OfDotNetAsync([process], cancel) - before).CompilingSeconds < 0.05 * CompilerCheck.TotalSeconds)
            {
                return;
            }
        }
    }

    /// <summary>User and system time. The times in <c>/proc</c> advance in steps of 10 ms, which is more than an idle server uses in a second.</summary>
    public static double CpuMs(PeerProcess process) => GetCpuClock(process.Id, out var clock) == 0 && GetTime(clock, out var time) == 0
        ? (time.Seconds * 1e3) + (time.Nanoseconds / 1e6)
        : throw new BenchException($"the {process.Name} has ended");

    /// <summary>The CPU seconds of the runtime's background compiler, by thread. It works for minutes after a start, whatever the load.</summary>
    public static Dictionary<string, double> CompilerThreads(int process)
    {
        var threads = new Dictionary<string, double>();
        foreach (var thread in Directory.GetDirectories($"/proc/{process}/task"))
        {
            try
            {
                if (File.ReadAllText($"{thread}/comm").StartsWith(".NET Tiered Com", StringComparison.Ordinal))
                {
                    // The first field is the CPU time in nanoseconds.
                    threads[thread] = long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture) / 1e9;
                }
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }

        return threads;
    }

    /// <param name="before">An earlier result of <see cref="CompilerThreads"/>.</param>
    public static double CompilerSecondsSince(int process, Dictionary<string, double> before) =>
        CompilerThreads(process).Sum(thread => thread.Value - before.GetValueOrDefault(thread.Key));

    public static int OpenFiles(PeerProcess process) => Directory.GetFileSystemEntries($"/proc/{process.Id}/fd").Length;

    /// <summary>Runs a full collection in a process that was started with <see cref="Usage.Reporting"/>.</summary>
    public static async Task<double> LiveHeapBytesAsync(PeerProcess process, CancellationToken cancel)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(StartupHook.HeapAddressOf(process.Id), cancel);
        await using var stream = new NetworkStream(socket);
        var report = new byte[sizeof(long)];
        await stream.ReadExactlyAsync(report, cancel);
        return BitConverter.ToInt64(report);
    }

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int GetCpuClock(int process, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, out TimeSpec time);

    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);
}
