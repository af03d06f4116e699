using System.Diagnostics;
using System.IO.Pipes;
using System.Runtime.InteropServices;

namespace Quorate.Cli;

/// <summary>
/// A process between <c>quorate</c> and the command that it guards, and the leader of the command's process group. It stops the group by the last deadlines that it was told, so the command
/// ends before the lease even when <c>quorate</c> is paused or killed.
/// </summary>
/// <remarks>
/// The process starts while the lease is still being acquired, and runs nothing until the pipe has delivered the command's variables and first deadlines.
/// </remarks>
internal sealed partial class Supervisor : IDisposable
{
    public const string Verb = "[supervise]";

    /// <summary>As the first word of a command, makes the second word a command line for the system's shell.</summary>
    public const string Shell = "[shell]";

    private const int TickMs = 20;

    /// <summary>For what the command leaves running, and for the command itself when its lease is gone without notice.</summary>
    private const int LastGraceMs = 2000;

    private readonly IEnumerable<string> _command;
    private readonly string? _input;
    private Task<Child> _child;
    private bool _hasLease;

    /// <param name="input">Null: this process's.</param>
    public Supervisor(IEnumerable<string> command, string? input = null)
    {
        (_command, _input) = (command, input);
        _child = Task.Factory.StartNew(Start, TaskCreationOptions.LongRunning);
    }

    /// <summary>The clock of the deadlines. It is the same in both processes, and counts the machine's sleep.</summary>
    private static long NowMs => (long)BootClock.Now.TotalMilliseconds;

    /// <summary>Ends the process if it was never given a lease.</summary>
    public void Dispose()
    {
        var (process, pipe) = _child.GetAwaiter().GetResult();
        if (!_hasLease)
        {
            process.Kill();
        }

        process.Dispose();
        pipe.Dispose();
    }

    /// <summary>
    /// Runs the command while a lease is held. It gets SIGTERM when a quarter of the TTL is left, and SIGKILL at the lease's end by this machine's clock.
    /// </summary>
    /// <param name="overdue">Stops the command as a lost lease does.</param>
    /// <returns>Its exit code.</returns>
    /// <exception cref="ExitException">It was stopped.</exception>
    public async Task<int> GuardAsync(
        Lease lease, TimeSpan ttl, Dictionary<string, object?> variables, Signals signals, CancellationToken overdue = default)
    {
        signals.Stop.ThrowIfCancellationRequested();
        if ((await _child).Process.HasExited)
        {
            // It was killed during the wait for the lease.
            Dispose();
            _child = Task.FromResult(Start());
        }

        var (supervisor, pipe) = await _child;
        _hasLease = true;

        // Ctrl+Z would stop the renewals, and not the command.
        using var awake = OperatingSystem.IsWindows() ? null : PosixSignalRegistration.Create(PosixSignal.SIGTSTP, context => context.Cancel = true);
        signals.Received += Forward;
        _ = _input is null ? null : FeedAsync(supervisor.StandardInput, _input);
        var wasLate = await TellAsync(new BinaryWriter(pipe, StandardStreams.Utf8), variables, lease, ttl / 4, supervisor.WaitForExitAsync(CancellationToken.None), overdue);

        Signals.SendToSession(supervisor.Id, Signals.Terminate);
        for (var waited = 0; waited < LastGraceMs && lease.IsHeld && Signals.SendToSession(supervisor.Id, 0); waited += TickMs)
        {
            await Task.Delay(TickMs, CancellationToken.None);
        }

        Signals.SendToSession(supervisor.Id, Signals.Kill);
        signals.Received -= Forward;
        overdue.ThrowIfCancellationRequested();
        return wasLate && supervisor.ExitCode == (int)Exit.Signalled + Signals.Kill
            ? throw new ExitException(Exit.LeaseLost, "The lease was revoked or could not be renewed, so the command was stopped.")
            : supervisor.ExitCode;

        // In its first moments it leads no group yet.
        void Forward(int number) => _ = Signals.SendToSession(supervisor.Id, number) || Signals.Send(supervisor.Id, number);
    }

    private Child Start()
    {
        var pipe = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);
        string[] assembly = Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet" ? [Environment.GetCommandLineArgs()[0]] : [];
        var process = Process.Start(new ProcessStartInfo(Environment.ProcessPath!, [.. assembly, Verb, pipe.GetClientHandleAsString(), .. _command])
        {
            RedirectStandardInput = _input is not null,
            StandardInputEncoding = _input is null ? null : StandardStreams.Utf8,
        })!;
        pipe.DisposeLocalCopyOfClientHandle();
        return new(process, pipe);
    }

    private static void WriteVariables(BinaryWriter pipe, Dictionary<string, object?> variables)
    {
        pipe.Write(variables.Count);
        foreach (var (name, value) in variables)
        {
            pipe.Write(name);
            pipe.Write(value is not null);
            pipe.Write(value?.ToString() ?? "");
        }
    }

    /// <returns>Whether a deadline passed, or the lease was lost, before the exit.</returns>
    private static async Task<bool> TellAsync(
        BinaryWriter deadlines, Dictionary<string, object?> variables, Lease lease, TimeSpan grace, Task exit, CancellationToken overdue)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(lease.LostToken, overdue);
        var wasLate = false;
        try
        {
            WriteVariables(deadlines, variables);
            while (!exit.IsCompleted && !overdue.IsCancellationRequested && NowMs + (long)lease.Remaining.TotalMilliseconds is var killAt && lease.IsHeld)
            {
                var terminateAt = killAt - (long)grace.TotalMilliseconds;
                deadlines.Write(terminateAt);
                deadlines.Write(killAt);
                await Task.WhenAny(exit, Task.Delay(grace / 16, ended.Token));
                wasLate |= NowMs >= terminateAt;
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

    private sealed record Child(Process Process, AnonymousPipeServerStream Pipe);
}
