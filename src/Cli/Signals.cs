using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Quorate.Cli;

/// <summary>Takes the signals that would end this process, so that it can pass them on and give back what it holds.</summary>
internal sealed class Signals : IDisposable
{
    public const int Interrupt = 2;
    public const int Kill = 9;
    public const int Terminate = 15;

    private const int BrokenPipe = 13;
    private const long PollOut = 0x4;
    private const long PollInvalid = 0x20;

    private readonly CancellationTokenSource _stop = new();
    private readonly PosixSignalRegistration[] _registrations;

    public Signals()
    {
        _registrations = [On(PosixSignal.SIGHUP, 1), On(PosixSignal.SIGINT, Interrupt), On(PosixSignal.SIGQUIT, 3), On(PosixSignal.SIGTERM, Terminate)];
        if (!OperatingSystem.IsWindows())
        {
            var (user1, user2) = OperatingSystem.IsLinux() ? (10, 12) : (30, 31);
            _registrations = [.. _registrations, On((PosixSignal)user1, user1), On((PosixSignal)user2, user2)];
        }
    }

    public event Action<int>? Received;

    /// <summary>Cancelled by the first signal.</summary>
    public CancellationToken Stop => _stop.Token;

    public int Last { get; private set; }

    /// <param name="process">Negative: a process group.</param>
    /// <returns>Whether there is such a process.</returns>
    public static bool Send(int process, int number) => !OperatingSystem.IsWindows() && kill(process, number) == 0;

    /// <summary>To a leader's group, and first to the other groups of its session, such as <c>timeout</c> makes.</summary>
    /// <returns>Whether anybody is in it.</returns>
    public static bool SendToSession(int leader, int number)
    {
        var (groups, found) = (new List<int>(), false);
        foreach (var process in SessionOf(leader))
        {
            if (getpgid(process) is > 1 and var group && group != leader && !groups.Contains(group))
            {
                groups.Add(group);
                found |= Send(-group, number);
            }
        }

        return Send(-leader, number) || found;
    }

    /// <summary>The processes of a session, its leader among them.</summary>
    public static List<int> SessionOf(int leader)
    {
        var processes = OperatingSystem.IsWindows() ? [] : OperatingSystem.IsLinux() ? LinuxProcesses() : AllProcesses();
        processes.RemoveAll(each => getsid(each) != leader);
        return processes;
    }

    /// <summary>A shell ends its loop only when a command has died of the interrupt.</summary>
    public static void DieOfInterrupt()
    {
        if (!OperatingSystem.IsWindows())
        {
            signal(Interrupt, 0);
            Send(Environment.ProcessId, Interrupt);
        }
    }

    /// <summary>Makes this process the leader of a new session and process group, whose children end at a broken pipe as programs expect to: .NET ignores that signal.</summary>
    public static void LeadGroup()
    {
        if (!OperatingSystem.IsWindows())
        {
            _ = setsid() >= 0 ? signal(BrokenPipe, 0) : throw new InvalidOperationException("Cannot create a process group.");
        }
    }

    /// <summary>Whether whoever read the standard output has gone, as <c>head</c> does. .NET writes on without a word.</summary>
    public static bool IsOutputClosed()
    {
        if (OperatingSystem.IsWindows())
        {
            return WindowsPipe.IsClosed;
        }

        // A pollfd has the descriptor, the requested events and the returned ones. macOS needs a requested event.
        var output = 1 | (PollOut << 32);
        _ = poll(ref output, 1, 0);

        // macOS returns POLLNVAL for every device.
        var closed = OperatingSystem.IsLinux() ? ~PollOut : ~(PollOut | PollInvalid);
        return ((output >> 48) & closed) != 0;
    }

    public void Dispose() => Array.ForEach(_registrations, registration => registration.Dispose());

    private static List<int> AllProcesses() => [.. Process.GetProcesses().Select(each => each.Id)];

    /// <summary><see cref="Process.GetProcesses()"/> would read several files for every process and thread of the machine.</summary>
    private static List<int> LinuxProcesses()
    {
        var processes = new List<int>();
        foreach (var entry in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(entry), out var process))
            {
                processes.Add(process);
            }
        }

        return processes;
    }

    [DllImport("libc")]
    private static extern int getsid(int process);

    [DllImport("libc")]
    private static extern int getpgid(int process);

    [DllImport("libc")]
    private static extern int kill(int process, int number);

    [DllImport("libc")]
    private static extern int setsid();

    [DllImport("libc")]
    private static extern nint signal(int number, nint handler);

    [DllImport("libc")]
    private static extern int poll(ref long descriptors, nuint count, int timeoutMs);

    private PosixSignalRegistration On(PosixSignal name, int number) => PosixSignalRegistration.Create(name, context =>
    {
        (context.Cancel, Last) = (true, number);
        Received?.Invoke(number);

        // USR1 and USR2 are for the command, where there is one.
        _ = name > 0 && Received is not null ? null : _stop.CancelAsync();
    });
}
