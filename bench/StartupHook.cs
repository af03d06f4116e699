using System.Net.Sockets;
using System.Runtime;

/// <summary>
/// Runs inside each measured .NET process (<c>DOTNET_STARTUP_HOOKS</c>) and reports the runtime's counters on a local socket. This works for earlier
/// releases too. The runtime requires this class name, without a namespace.
/// </summary>
internal static class StartupHook
{
    /// <summary>Two doubles: allocated bytes, and seconds spent in the JIT compiler.</summary>
    public const int ReportBytes = 2 * sizeof(double);

    public static UnixDomainSocketEndPoint AddressOf(int process) => new($"\0quorate-bench-{process}");

    /// <summary>Reports one long: the bytes that survive a full collection.</summary>
    public static UnixDomainSocketEndPoint HeapAddressOf(int process) => new($"\0quorate-bench-heap-{process}");

    public static void Initialize()
    {
        new Thread(() => Serve(AddressOf(Environment.ProcessId), Counters)) { IsBackground = true, Name = "bench counters" }.Start();
        new Thread(() => Serve(HeapAddressOf(Environment.ProcessId), LiveHeap)) { IsBackground = true, Name = "bench heap" }.Start();
    }

    private static byte[] Counters() =>
        [.. BitConverter.GetBytes((double)GC.GetTotalAllocatedBytes()), .. BitConverter.GetBytes(JitInfo.GetCompilationTime().TotalSeconds)];

    private static byte[] LiveHeap()
    {
        GC.Collect();
        return BitConverter.GetBytes(GC.GetTotalMemory(forceFullCollection: false));
    }

    private static void Serve(UnixDomainSocketEndPoint address, Func<byte[]> report)
    {
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(address);
        listener.Listen();
        while (true)
        {
            using var caller = listener.Accept();
            caller.Send(report());
        }
    }
}
