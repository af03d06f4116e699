using System.Diagnostics;
using System.IO.Pipelines;
using Quorate.Engines.Connections;

namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>Where a worker runs.</summary>
internal interface IWorkerHost
{
    Stream Calls { get; }

    Stream Results { get; }

    /// <summary>Ends the worker, so that reading <see cref="Results"/> fails.</summary>
    void Kill();

    /// <summary>Releases an ended worker.</summary>
    /// <returns>How it ended, as the rest of a sentence about the worker.</returns>
    string Reap();
}

/// <remarks>On Linux, the child is killed when the thread that created it ends.</remarks>
internal sealed class ChildProcessHost : IWorkerHost
{
    private const int MaxErrorLength = 200;

    private readonly Process _process;
    private volatile string? _lastError;

    public ChildProcessHost(ProcessStartInfo start)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = start.CreateNoWindow = true;
        _process = Process.Start(start)!;
        (Id, Calls, Results) = (_process.Id, _process.StandardInput.BaseStream, _process.StandardOutput.BaseStream);

        // Indented lines belong to a stack trace.
        _process.ErrorDataReceived += (_, line) => _lastError = line.Data is [not ' ', ..] text ? text[^Math.Min(text.Length, MaxErrorLength)..] : _lastError;
        _process.BeginErrorReadLine();
    }

    public int Id { get; }

    public Stream Calls { get; }

    public Stream Results { get; }

    public void Kill()
    {
        try
        {
            _process.Kill();
        }
        catch (Exception error) when (error is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            // It has already ended.
        }
    }

    public string Reap()
    {
        using (_process)
        using (Calls)
        using (Results)
        {
            var hasExited = _process.WaitForExitAsync().Wait(TimeSpan.FromSeconds(1));
            Kill();
            return hasExited ? $"exited with code {_process.ExitCode}. {_lastError}".TrimEnd() : "broke its pipe.";
        }
    }
}

/// <summary>The fallback: the same worker on threads of the gateway. It survives a hang of the native library, but not a crash.</summary>
internal sealed class InProcessHost : IWorkerHost
{
    private readonly Pipe _calls = new(new(useSynchronizationContext: false));
    private readonly Pipe _results = new(new(useSynchronizationContext: false));
    private volatile string? _failure;

    public InProcessHost() => _ = KafkaConnection.Blocking(() =>
    {
        try
        {
            new KafkaWorker(_calls.Reader.AsStream(), _results.Writer.AsStream()).Serve();
        }
        catch (Exception error)
        {
            _failure = error.Message;
            Kill();
        }

        return true;
    });

    public Stream Calls => _calls.Writer.AsStream();

    public Stream Results => _results.Reader.AsStream();

    public void Kill() => _results.Reader.CancelPendingRead();

    public string Reap()
    {
        _results.Reader.Complete();
        return $"ended. {_failure}".TrimEnd();
    }
}
