using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Quorate.Gateway.Tests.Processes;

/// <summary>Lets a process stand still, and go on.</summary>
internal static class Signals
{
    private const int SigKill = 9;
    private const int SigStop = 19;
    private const int SigCont = 18;

    public static void Stop(this Process process) => Assert.Equal(0, Kill(process.Id, SigStop));

    public static void Continue(this Process process) => Assert.Equal(0, Kill(process.Id, SigCont));

    public static void KillIfRunning(int process) => _ = Kill(process, SigKill);

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int process, int signal);
}
