using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Quorate.EndToEnd.Harness;

/// <summary>
/// Runs inside the gateway's process, as its startup hook. It calls the program's entry point once for each
/// <see cref="HostedGateway"/>. Requests arrive on standard input and reports leave on standard output, one JSON line each.
/// </summary>
internal sealed class GatewayHost : TextWriter, IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    public const string HookVariable = "DOTNET_STARTUP_HOOKS";

    private readonly TextWriter _reports = Console.Out;
    private readonly ConcurrentDictionary<Guid, Run> _runs = [];

    /// <summary>Every thread and task of a gateway inherits this from its entry point.</summary>
    private readonly AsyncLocal<Run?> _current = new();

    public override Encoding Encoding => Encoding.UTF8;

    public void Serve()
    {
        // A gateway starts its own program again as the Kafka client process.
        Environment.SetEnvironmentVariable(HookVariable, null);
        Console.SetOut(this);
        Console.SetError(this);
        using var subscription = DiagnosticListener.AllListeners.Subscribe(this);
        while (Console.ReadLine() is { } line)
        {
            var request = JsonSerializer.Deserialize<Request>(line)!;
            if (request.Arguments is { } arguments)
            {
                Start(request.Id, arguments);
            }
            else
            {
                _runs.GetValueOrDefault(request.Id)?.Stop.CancelAsync();
            }
        }

        // A stopping gateway also ends the processes that it has started.
        foreach (var run in _runs.Values)
        {
            run.Stop.Cancel();
        }

        SpinWait.SpinUntil(() => _runs.IsEmpty, TimeSpan.FromSeconds(30));
        Environment.Exit(0);
    }

    public override void Write(char value)
    {
        var run = _current.Value;
        if (value != '\n')
        {
            run?.Line.Append(value);
        }
        else if (run is not null)
        {
            Send(new(run.Id, run.Line.ToString(), ExitCode: null));
            run.Line.Clear();
        }
    }

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.Extensions.Hosting")
        {
            value.Subscribe(this);
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Key: "HostBuilt", Value: IHost host })
        {
            var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
            _current.Value?.Stop.Token.Register(lifetime.StopApplication);
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private void Start(Guid id, string[] arguments)
    {
        var run = new Run(id);
        _runs[id] = run;
        var thread = new Thread(() =>
        {
            _current.Value = run;
            Send(new(id, Line: null, CallMain(arguments)));
            _runs.TryRemove(id, out _);
        });
        thread.Start();
    }

    private static int CallMain(string[] arguments)
    {
        try
        {
            return (int)Assembly.GetEntryAssembly()!.EntryPoint!.Invoke(null, [arguments])!;
        }
        catch (TargetInvocationException error)
        {
            // Only this gateway fails, as it would in a process of its own.
            Console.Error.WriteLine(error.InnerException);
            return 1;
        }
    }

    private void Send(Report report) => _reports.WriteLine(JsonSerializer.Serialize(report));

    /// <param name="Arguments">Null stops the gateway.</param>
    public sealed record Request(Guid Id, string[]? Arguments);

    public sealed record Report(Guid Id, string? Line, int? ExitCode);

    private sealed record Run(Guid Id)
    {
        public StringBuilder Line { get; } = new();

        public CancellationTokenSource Stop { get; } = new();
    }
}
