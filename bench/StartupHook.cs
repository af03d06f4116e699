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

    public static void Initialize() => new Thread(Serve) { IsBackground = true, Name = "bench counters" }.Start();

    private static void Serve()
    {
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(AddressOf(Environment.ProcessId));
        listener.Listen();
        while (true)
        {
            using var caller = listener.Accept();
            double allocated = GC.GetTotalAllocatedBytes();
            caller.Send([.. BitConverter.GetBytes(allocated), .. BitConverter.GetBytes(JitInfo.GetCompilationTime().TotalSeconds)]);
        }
    }
}
