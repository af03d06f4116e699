using System.Diagnostics;
using System.Text.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.KafkaFaults;

/// <summary>
/// Clients that write keys, and produce, consume and tail records through two gateways. They continue after the errors of an
/// outage.
/// </summary>
internal sealed class Workload : IAsyncDisposable
{
    private const string Events = "events";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private static readonly string[] Expected =
        [ErrorCodes.SystemUnavailable, ErrorCodes.NoQuorum, ErrorCodes.NotFound, ErrorCodes.StaleReceipt];

    private readonly CancellationTokenSource _stop = new();
    private readonly List<Worker> _clients = [];
    private readonly QuorateClient[] _gateways;
    private readonly FaultyKafka _kafka;
    private readonly Ledger _ledger;
    private readonly Task _following;
    private string? _receipt;
    private bool _hasQuietRecord;
    private bool _hasQuietAck;
    private string _cursor = "earliest";

    /// <param name="quiet">An empty topic that receives one record. Its group keeps polling.</param>
    public Workload(QuorateClient[] gateways, FaultyKafka kafka, Ledger ledger, string quiet)
    {
        _gateways = gateways;
        _kafka = kafka;
        _ledger = ledger;
        foreach (var (i, gateway) in gateways.Index())
        {
            Start($"key writer {i}", _ => PutAsync(gateway));
            Start($"producer {i}", step => ProduceAsync(gateway, step));
        }

        Start("consumer", ConsumeAsync);
        Start("quiet consumer", step => ConsumeQuietAsync(gateways[step % 2], quiet));
        Start("resuming tail", ResumeAsync);
        _following = Task.Run(FollowAsync);
    }

    /// <summary>Set once all brokers know the partition.</summary>
    public int LastPartition { get; set; }

    /// <summary>A commit can expire during a long outage, if <c>offsets.retention.minutes</c> is low.</summary>
    public int ReportedReturns { get; private set; }

    public Reading Consumer { get; } = new("consumer");

    public Reading ResumingTail { get; } = new("resuming tail");

    public Reading LiveTail { get; } = new("live tail");

    /// <summary>
    /// Waits until each client has completed a new request, and the readers have all that was acknowledged until then.
    /// </summary>
    /// <returns>The clients that have not recovered in time.</returns>
    public async Task<List<string>> RecoverAsync(TimeSpan limit)
    {
        var began = Stopwatch.GetTimestamp();
        var failing = await UntilNoneAsync(
            () => _clients.Where(each => each.Succeeded < began).Select(each => $"{each.Name} ({each.Error})"));
        var written = _ledger.Current;
        Reading[] readings = [Consumer, ResumingTail, LiveTail];
        var behind = await UntilNoneAsync(() =>
            readings.Where(each => !written.TrueForAll(entry => each.Values.ContainsKey(entry.Value)))
                .Select(each => $"{each.Name} (behind)"));
        return [.. failing, .. behind];

        async Task<List<string>> UntilNoneAsync(Func<IEnumerable<string>> find)
        {
            while (find().Any() && Stopwatch.GetElapsedTime(began) < limit)
            {
                await Task.Delay(50);
            }

            return [.. find()];
        }
    }

    /// <summary>Holds every client but the live tail between two requests.</summary>
    public async Task WhilePausedAsync(Func<Task> action)
    {
        await Task.WhenAll(_clients.Select(client => client.Turn.WaitAsync()));
        try
        {
            await action();
        }
        finally
        {
            foreach (var client in _clients)
            {
                client.Turn.Release();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(Task.WhenAll(_clients.Select(client => client.Running).Append(_following)));
        _stop.Dispose();
    }

    private void Start(string name, Func<int, Task> step)
    {
        var client = new Worker(name);
        _clients.Add(client);
        client.Running = Task.Run(async () =>
        {
            for (var number = 0; ; number++)
            {
                await client.Turn.WaitAsync(_stop.Token);
                var began = Stopwatch.GetTimestamp();
                client.Error = await AttemptAsync(name, () => step(number));
                client.Succeeded = client.Error is null ? began : client.Succeeded;
                client.Turn.Release();
                await Task.Delay(Pause, _stop.Token);
            }
        });
    }

    /// <returns>The error, or null.</returns>
    private async Task<string?> AttemptAsync(string name, Func<Task> request)
    {
        try
        {
            await request();
            return null;
        }
        catch (Exception error) when (!_stop.IsCancellationRequested)
        {
            var isExpected =
                error is NotWrittenException || (error is QuorateException failure && Expected.Contains(failure.Code));
            if (!isExpected || error.Message.Contains("exited"))
            {
                _ledger.Violations.Enqueue($"The {name} failed: {error.Message}");
            }

            return error.Message;
        }
    }

    private async Task PutAsync(QuorateClient gateway)
    {
        var key = $"ledger/{_ledger.NewValue()}";
        await gateway.PutKeyAsync(key, JsonSerializer.SerializeToElement(1), cancellation: _stop.Token);
        _ledger.Keys.Enqueue(key);
    }

    private async Task ProduceAsync(QuorateClient gateway, int step)
    {
        // Every other record goes to the last partition, which can be new.
        var value = _ledger.NewValue();
        var json = JsonSerializer.SerializeToElement(value);
        var record = new NewRecord(json, Key: json, Partition: step % 2 == 0 ? null : LastPartition);
        var result = (await gateway.ProduceRecordsAsync(Events, _kafka.Topic, [record], cancellation: _stop.Token)).Results[0];
        _ledger.Acknowledged(result.Position ?? throw new NotWrittenException(result.Error!), value);
    }

    /// <summary>Consumes on one gateway, and acknowledges in the next step on the other.</summary>
    private async Task ConsumeAsync(int step)
    {
        var gateway = _gateways[step % 2];
        if (Interlocked.Exchange(ref _receipt, null) is { } receipt)
        {
            await gateway.AckRecordsAsync(Events, _kafka.Topic, receipt, _stop.Token);
            return;
        }

        var batch = await gateway.ConsumeRecordsAsync(
            Events, _kafka.Topic, new(FaultyKafka.Group, Max: 1000, VisibilityMs: 3000), _stop.Token);
        _ledger.Received(Consumer, batch.Records, batch.Missed);
        _receipt = batch.Receipt;
    }

    private async Task ConsumeQuietAsync(QuorateClient gateway, string topic)
    {
        if (!_hasQuietRecord)
        {
            NewRecord[] record = [new(JsonSerializer.SerializeToElement(1))];
            _hasQuietRecord = (await gateway.ProduceRecordsAsync(Events, topic, record, cancellation: _stop.Token)).Failed == 0;
        }

        var batch = await gateway.ConsumeRecordsAsync(Events, topic, new(FaultyKafka.Group, VisibilityMs: 3000), _stop.Token);
        if (batch.Receipt is null)
        {
            return;
        }

        if (_hasQuietAck && batch.Warning?.Contains("delivered again") == true)
        {
            ReportedReturns++;
        }
        else if (_hasQuietAck)
        {
            _ledger.Require(batch.Records, "returned silently after their acknowledgement");
        }

        await gateway.AckRecordsAsync(Events, topic, batch.Receipt, _stop.Token);
        _hasQuietAck = true;
    }

    /// <summary>Reads one batch, and resumes in the next step on the other gateway.</summary>
    private async Task ResumeAsync(int step)
    {
        using var idle = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        try
        {
            await foreach (var message in _gateways[step % 2].TailRecordsAsync(Events, _kafka.Topic, new(_cursor), idle.Token))
            {
                _ledger.Received(ResumingTail, message.Records, message.Missed);
                _cursor = message.Cursor!;
                idle.CancelAfter(message.Records.Count > 0 ? 100 : 2000);
            }
        }
        catch (OperationCanceledException) when (idle.IsCancellationRequested)
        {
            // The step is over.
        }
    }

    private async Task FollowAsync()
    {
        for (var cursor = "earliest"; ; await Task.Delay(Pause, _stop.Token))
        {
            await AttemptAsync(LiveTail.Name, async () =>
            {
                await foreach (var message in _gateways[0].TailRecordsAsync(Events, _kafka.Topic, new(cursor), _stop.Token))
                {
                    _ledger.Received(LiveTail, message.Records, message.Missed);
                    cursor = message.Cursor!;
                }
            });
        }
    }

    private sealed class NotWrittenException(string message) : Exception(message);

    private sealed class Worker(string name)
    {
        public string Name => name;

        public SemaphoreSlim Turn { get; } = new(1);

        public Task Running { get; set; } = Task.CompletedTask;

        /// <summary>The timestamp at which the last successful request began.</summary>
        public long Succeeded { get; set; }

        public string? Error { get; set; }
    }
}
