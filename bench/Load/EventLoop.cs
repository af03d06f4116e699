using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Quorate.Bench.Load;

/// <summary>
/// Drives many clients on the thread that calls it: waits for whichever sockets have something to read (epoll) and lets their clients go
/// on. No thread pool, no tasks: the generator shares two cores with what it measures.
/// </summary>
internal static partial class EventLoop
{
    private const int ControlAdd = 1;
    private const int Readable = 1;
    private const int MaxEvents = 256;
    private const int TickMs = 100;
    private const int MonotonicClock = 1;
    private const int Interrupted = 4;

    /// <summary>Only on x64 the kernel packs the struct: 4 bytes of events, then 8 of data.</summary>
    private static readonly int EventBytes = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 12 : 16;

    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(20);

    /// <summary>Runs all clients for a while, then lets each end what it has begun.</summary>
    /// <param name="clients">Connected and idle; idle again afterwards.</param>
    /// <param name="most">The end comes earlier once so much has been done; null: no limit.</param>
    /// <exception cref="BenchException">A client got an answer that it must not get, or none at all.</exception>
    public static unsafe LoadResult Run(IReadOnlyList<LoadClient> clients, TimeSpan duration, CancellationToken cancel, long? most = null)
    {
        using var epoll = Watch(clients.Select(client => client.Socket.Handle));
        var buffer = stackalloc byte[MaxEvents * EventBytes];
        var run = new LoadRun(clients.Count, duration, most);
        foreach (var client in clients)
        {
            client.Begin(run);
        }

        while (!run.IsOver || !clients.All(client => client.IsIdle))
        {
            cancel.ThrowIfCancellationRequested();
            if (run.Overtime > DrainLimit)
            {
                throw new BenchException($"{clients.Count(client => !client.IsIdle)} of {clients.Count} clients still wait for answers {DrainLimit.TotalSeconds:0} s after the end");
            }

            var ready = Await(epoll, buffer);
            for (var i = 0; i < ready; i++)
            {
                clients[SourceOf(buffer, i)].Receive();
            }
        }

        return run.Result();
    }

    /// <summary>
    /// Starts one cycle at each tick of a timer, on an idle client. Latency counts from the tick, also while no client is idle, so a stalled server
    /// cannot hide its stall by slowing the generator.
    /// </summary>
    /// <returns>The latency of each cycle in milliseconds.</returns>
    public static unsafe IReadOnlyList<double> RunPaced(IReadOnlyList<LoadClient> clients, int perSecond, TimeSpan duration, CancellationToken cancel)
    {
        using var timer = new SafeSocketHandle(Check(TimerCreate(MonotonicClock, 0)), ownsHandle: true);
        using var epoll = Watch([.. clients.Select(client => client.Socket.Handle), timer.DangerousGetHandle()]);
        var buffer = stackalloc byte[MaxEvents * EventBytes];
        var (total, interval) = ((int)(perSecond * duration.TotalSeconds), 1_000_000_000L / perSecond);
        var (idle, dueMs, latencies) = (new Queue<int>(Enumerable.Range(0, clients.Count)), new double[clients.Count], new List<double>(total));

        // This run is over from the start, so a client stops after each cycle.
        var single = new LoadRun(clients.Count, TimeSpan.Zero, most: null);
        var started = Stopwatch.GetTimestamp();
        var schedule = stackalloc long[] { 0, interval, 0, interval };
        _ = Check(TimerSet((int)timer.DangerousGetHandle(), 0, schedule, null));
        for (long ticks = 0, sent = 0; latencies.Count < total;)
        {
            cancel.ThrowIfCancellationRequested();
            if (Stopwatch.GetElapsedTime(started) > duration + DrainLimit)
            {
                throw new BenchException($"only {latencies.Count} of {total} requests were answered {DrainLimit.TotalSeconds:0} s after the end");
            }

            var ready = Await(epoll, buffer);
            for (var i = 0; i < ready; i++)
            {
                var source = SourceOf(buffer, i);
                if (source == clients.Count)
                {
                    long expired;
                    _ = Check((int)Read((int)timer.DangerousGetHandle(), &expired, sizeof(long)));
                    ticks += expired;
                    continue;
                }

                var wasBusy = !clients[source].IsIdle;
                clients[source].Receive();
                if (wasBusy && clients[source].IsIdle)
                {
                    latencies.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds - dueMs[source]);
                    idle.Enqueue(source);
                }
            }

            while (sent < Math.Min(ticks, total) && idle.TryDequeue(out var next))
            {
                dueMs[next] = ++sent * interval / 1e6;
                clients[next].Begin(single);
            }
        }

        return latencies;
    }

    /// <summary>An epoll instance whose events carry the position of their file descriptor.</summary>
    private static unsafe SafeSocketHandle Watch(IEnumerable<nint> descriptors)
    {
        var epoll = new SafeSocketHandle(Check(EpollCreate(0)), ownsHandle: true);
        var entry = stackalloc byte[EventBytes];
        foreach (var (position, descriptor) in descriptors.Index())
        {
            *(int*)entry = Readable;
            *(long*)(entry + EventBytes - 8) = position;
            _ = Check(EpollControl((int)epoll.DangerousGetHandle(), ControlAdd, (int)descriptor, entry));
        }

        return epoll;
    }

    /// <summary>The number of events. A signal, such as the end of a child process, interrupts the wait without any.</summary>
    private static unsafe int Await(SafeSocketHandle epoll, byte* events)
    {
        var ready = EpollWait((int)epoll.DangerousGetHandle(), events, MaxEvents, TickMs);
        return ready < 0 && Marshal.GetLastPInvokeError() == Interrupted ? 0 : Check(ready);
    }

    private static unsafe int SourceOf(byte* events, int position) => (int)*(long*)(events + ((position + 1) * EventBytes) - 8);

    private static int Check(int result) =>
        result >= 0 ? result : throw new BenchException($"epoll failed: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");

    [LibraryImport("libc", EntryPoint = "timerfd_create", SetLastError = true)]
    private static partial int TimerCreate(int clock, int flags);

    [LibraryImport("libc", EntryPoint = "timerfd_settime", SetLastError = true)]
    private static unsafe partial int TimerSet(int timer, int flags, long* schedule, long* previous);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static unsafe partial nint Read(int descriptor, void* buffer, nint bytes);

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    private static partial int EpollCreate(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static unsafe partial int EpollControl(int epoll, int operation, int socket, byte* @event);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    private static unsafe partial int EpollWait(int epoll, byte* events, int most, int timeoutMs);
}
