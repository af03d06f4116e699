using System.ComponentModel;
using System.Diagnostics;
using System.IO.Pipes;
using System.Runtime.InteropServices;

namespace Quorate.Cli;

/// <summary>
/// A process between <c>quorate</c> and the command that it guards, and the leader of the command's process group. It stops the group by the last deadlines that it was told, so the command
/// ends before the lease even when <c>quorate</c> is paused or killed.
/// </summary>
internal static class Supervisor
{
    public const string Verb = "[supervise]";

    private const int TickMs = 20;

    /// <summary>For what the command leaves running, and for the command itself when its lease is gone without notice.</summary>
    private const int LastGraceMs = 2000;

    private static readonly string[] Unchanged = ["nice", "-n", "0"];

    /// <summary>Runs a command while a lease is held. It gets SIGTERM when a quarter of the time to live is left, and SIGKILL at the lease's end by this machine's clock.</summary>
    /// <param name="input">Null: this process's.</param>
    /// <returns>Its exit code.</returns>
    /// <exception cref="ExitException">It was stopped.</exception>
    public static async Task<int> GuardAsync(Lease lease, TimeSpan ttl, IEnumerable<string> command, Dictionary<string, object?> variables, Signals signals, string? input = null)
    {
        signals.Stop.ThrowIfCancellationRequested();
        await using var pipe = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);
        string[] assembly = Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet" ? [Environment.GetCommandLineArgs()[0]] : [];
        var start = new ProcessStartInfo(Environment.ProcessPath!, [.. assembly, Verb, pipe.GetClientHandleAsString(), .. command]) { RedirectStandardInput = input is not null };
        start.StandardInputEncoding = input is null ? null : StandardStreams.Utf8;
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value?.ToString();
        }

        // Ctrl+Z would stop the renewals, and not the command.
        using var awake = OperatingSystem.IsWindows() ? null : PosixSignalRegistration.Create(PosixSignal.SIGTSTP, context => context.Cancel = true);
        using var supervisor = Process.Start(start)!;
        pipe.DisposeLocalCopyOfClientHandle();
        signals.Received += Forward;
        _ = input is null ? null : FeedAsync(supervisor.StandardInput, input);
        var wasLate = await TellAsync(new BinaryWriter(pipe), lease, ttl / 4, supervisor.WaitForExitAsync());

        Signals.SendToSession(supervisor.Id, Signals.Terminate);
        for (var waited = 0; waited < LastGraceMs && lease.IsHeld && Signals.SendToSession(supervisor.Id, 0); waited += TickMs)
        {
            await Task.Delay(TickMs);
        }

        Signals.SendToSession(supervisor.Id, Signals.Kill);
        signals.Received -= Forward;
        return wasLate && supervisor.ExitCode == (int)Exit.Signalled + Signals.Kill
            ? throw new ExitException(Exit.LeaseLost, "The lease was revoked or could not be renewed, so the command was stopped.")
            : supervisor.ExitCode;

        // In its first moments it leads no group yet.
        void Forward(int number) => _ = Signals.SendToSession(supervisor.Id, number) || Signals.Send(supervisor.Id, number);
    }

    /// <summary>The supervisor's own side.</summary>
    public static async Task<int> RunAsync(string pipe, string[] command)
    {
        using var signals = new Signals();
        Signals.LeadGroup();
        var deadlines = new BinaryReader(new AnonymousPipeClientStream(PipeDirection.In, pipe));
        var (terminateAt, killAt) = (deadlines.ReadInt64(), deadlines.ReadInt64());
        var listening = Task.Factory.StartNew(
            () =>
            {
                while (true)
                {
                    (terminateAt, killAt) = (deadlines.ReadInt64(), deadlines.ReadInt64());
                }
            },
            TaskCreationOptions.LongRunning);
        if (signals.Last > 0 || Environment.TickCount64 >= terminateAt)
        {
            return signals.Last > 0 ? (int)Exit.Signalled + signals.Last : (int)Exit.LeaseLost;
        }

        try
        {
            // Found on the path. .NET would prefer a file of that name in the working directory, a shell would drop variables such as Section:Key, and env takes a path with '=' for one.
            using var child = OperatingSystem.IsWindows() ? Process.Start(command[0], command[1..]) : Process.Start("/usr/bin/env", ["--", .. command[0].Contains('=') ? Unchanged : [], .. command]);
            var exit = child.WaitForExitAsync();
            while (!listening.IsCompleted && Environment.TickCount64 < terminateAt)
            {
                if (await Task.WhenAny(exit, Task.Delay(TickMs)) == exit)
                {
                    return child.ExitCode;
                }
            }

            Signals.SendToSession(Environment.ProcessId, Signals.Terminate);
            var end = listening.IsCompleted ? Math.Min(killAt, Environment.TickCount64 + LastGraceMs) : killAt;
            while (Environment.TickCount64 + TickMs < end && (!exit.IsCompleted || Signals.SessionOf(Environment.ProcessId).Skip(1).Any()))
            {
                Thread.Sleep(TickMs);
            }

            Signals.SendToSession(Environment.ProcessId, Signals.Kill);

            // Only Windows, which has no process groups, comes this far.
            child.Kill(entireProcessTree: true);
            return (int)Exit.Signalled + Signals.Kill;
        }
        catch (Win32Exception error)
        {
            Call.Complain($"{command[0]}: {error.Message}");
            return (int)Exit.CannotRun;
        }
    }

    /// <returns>Whether a deadline passed, or the lease was lost, before the exit.</returns>
    private static async Task<bool> TellAsync(BinaryWriter deadlines, Lease lease, TimeSpan grace, Task exit)
    {
        var wasLate = false;
        try
        {
            while (!exit.IsCompleted && Environment.TickCount64 + (long)lease.Remaining.TotalMilliseconds is var killAt && lease.IsHeld)
            {
                var terminateAt = killAt - (long)grace.TotalMilliseconds;
                deadlines.Write(terminateAt);
                deadlines.Write(killAt);
                await Task.WhenAny(exit, Task.Delay(grace / 16, lease.LostToken));
                wasLate |= Environment.TickCount64 >= terminateAt;
            }

            deadlines.Close();
        }
        catch (IOException)
        {
            // It has just ended.
        }

        await exit;
        return wasLate || !lease.IsHeld;
    }

    /// <summary>Nobody waits for it: a command need not read its input.</summary>
    private static async Task FeedAsync(StreamWriter command, string input)
    {
        await using (command)
        {
            await command.WriteLineAsync(input);
        }
    }
}
