using System.Diagnostics;
using System.Net.WebSockets;
using System.Text;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;

namespace Quorate.Bench.Push;

/// <summary>The life of a number of subscribers at one server: they connect, follow one topic, follow a prefix each, and disconnect.</summary>
/// <param name="id">Keeps the prefixes apart from those of other runs. One digit.</param>
/// <param name="seconds">Scales the number of changes.</param>
/// <param name="idleTime">How long the subscribers wait without a change.</param>
internal sealed class PushRun(PushServer server, int count, int id, int seconds, TimeSpan idleTime) : IDisposable
{
    public const string OneTopic = "One topic";
    public const string Prefixes = "Different prefixes";
    public const string PerDelivery = "CPU per delivery, µs";
    public const string Heap = "heap per subscriber, kB";
    public const string Resident = "Resident memory of the process, MB";

    /// <summary>Below the listener's backlog.</summary>
    private const int Concurrency = 64;

    private const int Batch = 100;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly HubSubscriber[] _subscribers = [.. Enumerable.Range(0, count).Select(_ => new HubSubscriber())];
    private readonly HttpMessageInvoker _invoker = new(new SocketsHttpHandler { UseProxy = false });
    private int _change;

    /// <summary>The figures in the order of measurement. Each name ends with its unit.</summary>
    public OrderedDictionary<string, double> Costs { get; } = [];

    public PushSample? Sample { get; private set; }

    public async Task MeasureAsync(CancellationToken cancel)
    {
        await ProcessProbe.AwaitCompilerAsync(server.Process, cancel);
        var (heap, files) = (await ProcessProbe.LiveHeapBytesAsync(server.Process, cancel), ProcessProbe.OpenFiles(server.Process));
        Costs["CPU to connect all, ms"] = (await CostAsync(stop => EachAsync(ConnectAsync, stop), cancel)).Ms;

        var common = PrefixOf(count);
        await FollowAsync(OneTopic, _ => common, heap, cancel);
        await CostAsync(stop => EachAsync((i, each) => _subscribers[i].CallAsync(server.Unsubscribe(common), PushServer.Completion, each), stop), cancel);
        await FollowAsync(Prefixes, PrefixOf, heap, cancel);

        var singles = Math.Min(count, 100 * seconds);
        var single = await CostAsync(stop => ChangeAsync(singles, PrefixOf, batch: 1, stop), cancel);
        Costs[$"{Prefixes}: CPU for a change of one prefix, ms"] = single.Ms / singles;
        Costs["CPU to disconnect all, ms"] = (await CostAsync(DisconnectAsync, cancel)).Ms;

        async Task DisconnectAsync(CancellationToken stop)
        {
            await EachAsync((i, each) => _subscribers[i].CloseAsync(each), stop);
            await Wait.UntilAsync(
                "the server has closed the connections", Limit, _ => Task.FromResult(ProcessProbe.OpenFiles(server.Process) < files + Concurrency), stop);
        }
    }

    public void Dispose()
    {
        Array.ForEach(_subscribers, subscriber => subscriber.Dispose());
        _invoker.Dispose();
    }

    private string PrefixOf(int subscriber) => $"push/{id}/{subscriber:00000}/";

    private async Task ConnectAsync(int i, CancellationToken cancel)
    {
        try
        {
            await _subscribers[i].ConnectAsync(server, _invoker, cancel);
        }
        catch (WebSocketException error)
        {
            throw new BenchException($"the {server.Process.Name} rejected WebSocket {i + 1} of {count}: {error.Message} "
                + "A gateway derives its connection limit from the open file limit (ulimit -n).");
        }
    }

    private async Task FollowAsync(string layout, Func<int, string> prefixOf, double emptyHeap, CancellationToken cancel)
    {
        var subscribe = await CostAsync(
            stop => EachAsync((i, each) => _subscribers[i].CallAsync(server.Subscribe(prefixOf(i)), server.Subscribed, each), stop), cancel);
        Costs[$"{layout}: CPU to subscribe all, ms"] = subscribe.Ms;

        await ProcessProbe.AwaitCompilerAsync(server.Process, cancel);
        var began = Stopwatch.GetTimestamp();
        var idle = await CostAsync(stop => Task.Delay(idleTime, stop), cancel);
        Costs[$"{layout}: idle CPU, ms per second"] = idle.Ms / Stopwatch.GetElapsedTime(began).TotalSeconds;
        Costs[$"{layout}: {Heap}"] = (await ProcessProbe.LiveHeapBytesAsync(server.Process, cancel) - emptyHeap) / count / 1000;

        // The first round allocates the connections' buffers, and is not measured.
        await CostAsync(stop => ChangeAsync(count, prefixOf, Batch, stop), cancel);
        var rounds = seconds * (count > 1000 ? 2 : 5);
        var (ms, bytes) = await CostAsync(RoundsAsync, cancel);
        Costs[$"{layout}: CPU for one change to every subscriber, ms"] = ms / rounds;
        Costs[$"{layout}: {PerDelivery}"] = 1000 * ms / rounds / count;
        Costs[$"{layout}: allocated per delivery, bytes"] = bytes / rounds / count;
        if (layout == OneTopic)
        {
            Costs[Resident] = Memory.Look(server.Process).ResidentMb;
        }

        async Task RoundsAsync(CancellationToken stop)
        {
            for (var round = 0; round < rounds; round++)
            {
                await ChangeAsync(count, prefixOf, Batch, stop);
            }
        }
    }

    /// <summary>Changes the prefixes of the first subscribers, and waits until each of these has received its change.</summary>
    private async Task ChangeAsync(int subscribers, Func<int, string> prefixOf, int batch, CancellationToken cancel)
    {
        var change = ++_change;
        var prefixes = Enumerable.Range(0, subscribers).Select(prefixOf).ToList();
        var received = Task.WhenAll(prefixes.Select((prefix, i) => _subscribers[i].ExpectAsync(PushServer.MarkerOf(prefix, change))));
        foreach (var chunk in prefixes.Distinct().Chunk(batch))
        {
            await server.PublishAsync(chunk, change, cancel);
        }

        Sample = new(prefixes[0], change, Encoding.UTF8.GetString((await received.WaitAsync(cancel))[0]));
    }

    private Task EachAsync(Func<int, CancellationToken, Task> act, CancellationToken cancel) =>
        Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = cancel }, (i, stop) => new(act(i, stop)));

    /// <summary>The server's CPU time without its background compiler, and its allocations, during one phase.</summary>
    private async Task<(double Ms, double Bytes)> CostAsync(Func<CancellationToken, Task> phase, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Limit);
        var before = await Usage.OfDotNetAsync([server.Process], cancel);
        var (compiling, cpu) = (ProcessProbe.CompilerThreads(server.Process.Id), ProcessProbe.CpuMs(server.Process));
        try
        {
            await phase(limit.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new BenchException($"not all {count} subscribers of the {server.Process.Name} received their message within {Limit.TotalSeconds:0} s");
        }

        var compiledMs = 1000 * ProcessProbe.CompilerSecondsSince(server.Process.Id, compiling);
        var ms = Math.Max(0, ProcessProbe.CpuMs(server.Process) - cpu - compiledMs);
        return (ms, (await Usage.OfDotNetAsync([server.Process], cancel) - before).AllocatedBytes);
    }
}
