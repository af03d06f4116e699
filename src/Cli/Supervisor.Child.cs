using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Quorate.Cli;

/// <summary>The code that runs in the supervisor's process.</summary>
internal sealed partial class Supervisor
{
    /// <summary>
    /// Never disposed. A signal for the command's group can reach this process after the command has ended, and must not replace the command's exit code.
    /// </summary>
    private static Signals? _signals;

    /// <param name="pipe">The inherited handle that delivers the variables, and then the deadlines.</param>
    public static int Run(string pipe, string[] command)
    {
        var signals = _signals = new Signals();
        Signals.LeadGroup();
        var variables = new Dictionary<string, string?>();
        var parent = new BinaryReader(new FileStream(new SafeFileHandle(nint.Parse(pipe, CultureInfo.InvariantCulture), ownsHandle: true), FileAccess.Read));
        long terminateAt, killAt;
        try
        {
            ReadVariables(parent, variables);
            (terminateAt, killAt) = (parent.ReadInt64(), parent.ReadInt64());
        }
        catch (IOException)
        {
            // The parent ended without a lease.
            return (int)Exit.LeaseLost;
        }

        var listening = Task.Factory.StartNew(
            () =>
            {
                while (true)
                {
                    (terminateAt, killAt) = (parent.ReadInt64(), parent.ReadInt64());
                }
            },
            TaskCreationOptions.LongRunning);

        // After a slow start, the first deadlines have passed and newer ones are in the pipe. No command runs yet.
        SpinWait.SpinUntil(
            () => listening.IsCompleted || signals.Last > 0 || NowMs < terminateAt, LastGraceMs);
        if (signals.Last > 0 || NowMs >= terminateAt)
        {
            return signals.Last > 0 ? (int)Exit.Signalled + signals.Last : (int)Exit.LeaseLost;
        }

        try
        {
            using var child = Launch(command, variables);
            while (!listening.IsCompleted && NowMs < terminateAt)
            {
                if (child.WaitForExit(TickMs))
                {
                    return child.ExitCode;
                }
            }

            Signals.SendToSession(Environment.ProcessId, Signals.Terminate);
            var end = listening.IsCompleted ? Math.Min(killAt, NowMs + LastGraceMs) : killAt;
            while (NowMs + TickMs < end && (!child.HasExited || Signals.SessionOf(Environment.ProcessId).Count > 1))
            {
                Thread.Sleep(TickMs);
            }

            Signals.SendToSession(Environment.ProcessId, Signals.Kill);

            // Only Windows, which has no process groups, comes this far. The job object ends the descendants.
            child.Kill();
            return (int)Exit.Signalled + Signals.Kill;
        }
        catch (Win32Exception error)
        {
            StandardStreams.UseUtf8();
            Call.Complain($"{command[0]}: {error.Message}");
            return (int)Exit.CannotRun;
        }
    }

    private static Process Launch(string[] command, Dictionary<string, string?> variables)
    {
        var start = StartOf(command);
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        if (OperatingSystem.IsWindows())
        {
            WindowsCommand.EndDescendantsOnExit();
        }

        return Process.Start(start)!;
    }

    /// <summary>
    /// <c>env</c> finds the program on the path. .NET would prefer a file of that name in the working directory, and a shell would drop variables such as
    /// Section:Key. <c>env</c> takes a path with '=' for a variable, so <c>nice</c> starts such a program.
    /// </summary>
    private static ProcessStartInfo StartOf(string[] command)
    {
        if (command is [Shell, var line])
        {
            return OperatingSystem.IsWindows() ? WindowsCommand.InShell(line) : new("/bin/sh", ["-c", line]);
        }

        if (OperatingSystem.IsWindows())
        {
            return WindowsCommand.Of(command);
        }

        string[] prefix = command[0].Contains('=') ? ["/usr/bin/env", "--", "nice", "-n", "0"] : ["/usr/bin/env", "--"];
        string[] words = [.. prefix, .. command];
        return new(words[0], words[1..]);
    }

    private static void ReadVariables(BinaryReader parent, Dictionary<string, string?> environment)
    {
        for (var left = parent.ReadInt32(); left > 0; left--)
        {
            var (name, isSet, value) = (parent.ReadString(), parent.ReadBoolean(), parent.ReadString());
            environment[name] = isSet ? value : null;
        }
    }
}
