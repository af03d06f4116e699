using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Confluent.Kafka;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>The worker's end of the pipe. It executes calls until the pipe closes.</summary>
internal sealed class KafkaWorker(Stream input, Stream output)
{
    /// <summary>The only argument of the child process.</summary>
    public const string Verb = "kafka-worker";

    private const int SetParentDeathSignal = 1;
    private const int SigKill = 9;

    private readonly BinaryWriter _writer = new(new BufferedStream(output));
    private readonly Dictionary<long, KafkaSession> _sessions = [];
    private readonly ConcurrentDictionary<long, CancellationTokenSource> _running = new();

    /// <summary>The entry point of the child process.</summary>
    public static int RunAsChild()
    {
        // A frozen worker does not notice the closed pipe.
        if (OperatingSystem.IsLinux())
        {
            _ = prctl(SetParentDeathSignal, SigKill, 0, 0, 0);
        }

        // Ctrl+C reaches the whole process group. The gateway decides when its worker ends.
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        Console.SetOut(Console.Error);
        new KafkaWorker(Console.OpenStandardInput(), Console.OpenStandardOutput()).Serve();

        // The native library can hang or abort in a regular exit.
        Process.GetCurrentProcess().Kill();
        return 0;
    }

    public void Serve()
    {
        using var reader = new BinaryReader(new BufferedStream(input));
        try
        {
            // Loading the library must not count against the first call's deadline.
            _ = PipeJson.Write(new Error(ErrorCode.Unknown, Library.VersionString));
            _writer.Write(Frame.Greeting);
            _writer.Flush();
            while (true)
            {
                Dispatch(Frame.Read(reader));
            }
        }
        catch (IOException)
        {
            _running.Values.ToList().ForEach(call => call.Cancel());
            _sessions.Values.ToList().ForEach(session => session.Release());
        }
    }

    private static Error ErrorOf(Exception failure) => failure switch
    {
        KafkaException kafka => KafkaConnection.CauseOf(kafka),
        TimeoutException or OperationCanceledException => new(ErrorCode.Local_TimedOut, Budget.TimedOut),
        _ => new(ErrorCode.Local_Application, failure.Message),
    };

    private void Dispatch(Frame frame)
    {
        switch (frame.Kind)
        {
            case FrameKind.Call:
                var session = _sessions[frame.Session] = _sessions.GetValueOrDefault(frame.Session)
                    ?? new(frame.Address, frame.Brokers);
                var cancel = _running[frame.Id] = new();
                session.Retain();
                _ = Task.Run(() => ExecuteAsync(frame, session, cancel.Token));
                break;
            case FrameKind.Cancel:
                _ = _running.GetValueOrDefault(frame.Id)?.CancelAsync();
                break;
            case FrameKind.CloseSession when _sessions.Remove(frame.Session, out var closed):
                closed.Release();
                break;
            case FrameKind.Ping:
                _ = Task.Run(() => Send(frame));
                break;
        }
    }

    private async Task ExecuteAsync(Frame call, KafkaSession session, CancellationToken cancel)
    {
        DeadlineExtension.Current = call.Extension;
        Frame response;
        try
        {
            cancel.ThrowIfCancellationRequested();
            response = new(FrameKind.Result, call.Id) { Body = await PipeJson.ReadCall(call.Type, call.Body).RespondAsync(session, cancel) };
        }
        catch (Exception failure)
        {
            response = new(FrameKind.Error, call.Id) { Body = PipeJson.Write(ErrorOf(failure)) };
        }

        _running.TryRemove(call.Id, out _);
        session.Release();
        Send(response);
    }

    private void Send(Frame frame)
    {
        lock (_writer)
        {
            frame.Write(_writer);
        }
    }

    [DllImport("libc")]
    private static extern int prctl(int option, nuint value, nuint unused3, nuint unused4, nuint unused5);
}
