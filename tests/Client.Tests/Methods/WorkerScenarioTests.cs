using System.Collections.Concurrent;
using System.Text.Json;

namespace Quorate.Client.Tests.Methods;

/// <summary>Runs <c>clients/worker-scenarios.json</c>, as the Python and TypeScript clients do.</summary>
public sealed class WorkerScenarioTests(MethodGateway shared) : MethodTestBase(shared), IDisposable
{
    private static readonly Scenario[] Scenarios = JsonElement
        .Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "worker-scenarios.json")))
        .GetProperty("scenarios").Deserialize<Scenario[]>(JsonSerializerOptions.Web)!;

    private readonly CancellationTokenSource _stop = new();
    private readonly FreezingGateway _first = new(shared.Gateway.Address);

    public static TheoryData<string> ScenarioNames => [.. Scenarios.Select(each => each.Name)];

    [Theory]
    [MemberData(nameof(ScenarioNames))]
    [Trait("Category", "Slow")]
    public async Task Worker_HasTheOutcomeOfTheTable(string name)
    {
        var scenario = Scenarios.Single(each => each.Name == name);
        var calls = new ConcurrentQueue<string>();
        var log = new ConcurrentQueue<Exception>();
        using var end = new CancellationTokenSource(Eventually.Deadline);
        using var stopAtEnd = end.Token.Register(_stop.Cancel);
        using var http = new HttpClient(new FailoverHandler([_first.Address, Gateway.Address]) { InnerHandler = _first });
        http.BaseAddress = Gateway.Address;
        await Client.PutWorkflowAsync(Name, new([new("step") { MaxAttempts = 2, BackoffMs = 0, Compensation = Name }]));
        await Client.StartRunAsync(Name, new("run"));

        var workers = WorkAsync();
        var run = await Client.WatchRunAsync(Name, "run", end.Token).LastAsync();
        await end.CancelAsync();
        await workers;

        Assert.Equal(scenario.Calls, string.Join(' ', calls));
        Assert.Equal(scenario.Status, run.Steps[0].Status);
        var history = string.Join('\n', run.Steps[0].History.Select(change => change.Detail));
        Assert.Contains(scenario.History, history, StringComparison.Ordinal);
        Assert.Contains(scenario.Log, string.Join('\n', log), StringComparison.Ordinal);

        async Task WorkAsync()
        {
            var client = new QuorateClient(http, Gateway.Token);
            var options = new WorkerOptions
            {
                Lease = TimeSpan.FromMilliseconds(scenario.LeaseMs),
                FinishOnStop = scenario.FinishOnStop,
                OnError = log.Enqueue,
            };
            await client.WorkAsync(Name, HandleAsync, options, _stop.Token);
            Assert.True(_stop.IsCancellationRequested);
            await client.WorkAsync(Name, HandleAsync, options, end.Token);
        }

        async Task<JsonElement?> HandleAsync(WorkflowTask task, CancellationToken cancel)
        {
            calls.Enqueue(task.Compensates ? "undo" : $"{task.Attempt}");
            JsonElement? output = null;
            foreach (var action in calls.Count == 1 ? scenario.Handler : [])
            {
                output = await ActAsync(action, task, cancel);
            }

            return output;
        }
    }

    public void Dispose()
    {
        _stop.Dispose();
        _first.Dispose();
    }

    private async Task<JsonElement?> ActAsync(string action, WorkflowTask task, CancellationToken cancel)
    {
        var failure = new InvalidOperationException("failed", new IOException("root cause"));
        switch (action)
        {
            case "returnInvalid":
                return default(JsonElement);
            case "returnUnawaited":
                return JsonSerializer.SerializeToElement(new { items = new[] { new TaskCompletionSource().Task } });
            case "returnLarge":
                return JsonSerializer.SerializeToElement(new string('x', 70_000));
            case "freezeGateway":
                _first.IsFrozen = true;
                return null;
        }

        await (action switch
        {
            "stop" => _stop.CancelAsync(),
            "sleep" => Task.Delay(Timeout.Infinite, cancel),
            "loseLease" => Client.FailTaskAsync(Name, new(task.FencingToken, "taken away"), CancellationToken.None),
            "cancelRun" => Client.CancelRunAsync(Name, "run", cancellation: CancellationToken.None),
            "throw" => throw failure,
            "throwGroup" => throw new AggregateException(new IOException("other"), failure),
            "throwMalformed" => throw new IOException("\0\n\ud800"),
            "throwCancellation" => throw new OperationCanceledException(),
            "throwPermanent" => throw new PermanentFailureException("declined"),
            _ => throw new PermanentFailureException($"The action {action} is unknown."),
        });
        return null;
    }

    private sealed record Scenario(
        string Name, string[] Handler, string Calls, string Status,
        string History = "", string Log = "", long LeaseMs = 3_600_000, bool FinishOnStop = false);

    /// <summary>A second address of the gateway, which can stop responding.</summary>
    private sealed class FreezingGateway(Uri gateway) : DelegatingHandler(new SocketsHttpHandler())
    {
        public Uri Address { get; } = new($"http://127.0.0.1:{FreePort.Next()}");

        public bool IsFrozen { get; set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (IsFrozen && request.RequestUri!.Port == Address.Port)
            {
                await Task.Delay(Timeout.Infinite, cancellationToken);
            }

            request.RequestUri = new Uri(gateway, request.RequestUri!.PathAndQuery);
            return await base.SendAsync(request, cancellationToken);
        }
    }
}
