using System.Net.Sockets;
using System.Text;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Queues;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Api;

/// <summary>Callers that close their connections early: nothing stays with them, or waits for them.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Category", "Slow")]
public sealed class GoneCallerTests(ClusterFixture cluster)
{
    private const int Callers = 200;
    private const int Seed = 4711;

    private readonly string _name = $"gone-{Guid.NewGuid():N}";

    [Fact]
    public async Task Acquire_ClosedWithinMilliseconds_NobodyIsLeftInTheQueue()
    {
        (await cluster.Api.PostAsync($"{Routes.Lock(_name)}/acquire", """{"owner":"holder","ttlMs":600000}""")).Ok();

        await CloseEarlyAsync($"{Routes.Lock(_name)}/acquire", caller => $$"""{"owner":"gone{{caller}}","waitMs":600000}""");

        await Eventually.HoldsAsync(() => cluster.Cluster.PendingWrites == 0 && Peek(state => state.Locks.Get(_name)!.Waits.Count == 0));
        Assert.Equal("holder", Assert.Single(Peek(state => state.Locks.Get(_name)!.Holds)).Owner);
    }

    [Fact]
    public async Task Campaign_ClosedWithinMilliseconds_NobodyIsLeftInTheElection()
    {
        (await cluster.Api.PostAsync($"{Routes.ElectionOf(_name)}/campaign", """{"candidate":"leader","ttlMs":600000}""")).Ok();

        await CloseEarlyAsync($"{Routes.ElectionOf(_name)}/campaign", caller => $$"""{"candidate":"gone{{caller}}","ttlMs":600000,"waitMs":600000}""");

        await Eventually.HoldsAsync(() => cluster.Cluster.PendingWrites == 0 && Peek(state => state.Elections.Get(_name)!.Waiting.Count == 0));
    }

    [Fact]
    public async Task EnterBarrier_ClosedWithinMilliseconds_NobodyIsLeftWaiting()
    {
        await CloseEarlyAsync($"{Routes.Barrier(_name)}/enter", caller => $$"""{"party":"gone{{caller}}","parties":1000,"waitMs":600000}""");

        await Eventually.HoldsAsync(() => cluster.Cluster.PendingWrites == 0 && Peek(state => state.Barriers.Get(_name) is null));
    }

    [Fact]
    public async Task Dequeue_ClosedWithinMilliseconds_NobodyIsLeftAtTheQueueAndNoMessageIsOut()
    {
        (await cluster.Api.PutAsync(Routes.Queue(_name), """{"visibilityMs":600000,"maxDeliveries":1}""")).Ok();

        await CloseEarlyAsync($"{Routes.Queue(_name)}/dequeue", caller => $$"""{"consumer":"gone{{caller}}","waitMs":600000}""");
        await Eventually.HoldsAsync(() => cluster.Cluster.PendingWrites == 0 && Peek(state => state.Queues.Get(_name)!.Waiting == 0));
        (await cluster.Api.PostAsync($"{Routes.Queue(_name)}/messages", """{"messages":[{"body":1}]}""")).Ok();

        // The last caller's request can arrive after the message, which is then given back.
        await Eventually.HoldsAsync(() => Peek(state => state.Queues.Get(_name) is { Ready: 1, InFlight: 0 }));
    }

    /// <summary>The answer comes when the caller has gone: the cluster has no quorum until then.</summary>
    [Fact]
    public async Task Grant_CommittedAfterTheCallerHasGone_IsGivenBack()
    {
        await using var own = await ClusterFixture.StartAsync(TestTiming.ProductionElections);
        (await own.Api.PutAsync(Routes.Queue("queue"), """{"visibilityMs":600000,"maxDeliveries":1}""")).Ok();
        (await own.Api.PostAsync($"{Routes.Queue("queue")}/messages", """{"messages":[{"body":1}]}""")).Ok();
        var stopped = own.Followers.ToList();
        stopped.ForEach(node => node.Stop());

        var before = own.Cluster.PendingWrites;
        using (var locker = await SendAsync(own, $"{Routes.Lock("lock")}/acquire", """{"owner":"gone","ttlMs":600000}"""))
        using (var consumer = await SendAsync(own, $"{Routes.Queue("queue")}/dequeue", """{"consumer":"gone"}"""))
        {
            await Eventually.HoldsAsync(() => own.Cluster.PendingWrites >= before + 2);
        }

        stopped.ForEach(node => node.Start());
        await Eventually.HoldsAsync(() => own.Cluster.PendingWrites == 0
            && own.Cluster.Peek(state => state.Locks.Get("lock")?.HoldOf("gone") is null && state.Queues.Get("queue")!.InFlight == 0));

        var message = Assert.Single(own.Cluster.Peek(state => state.Queues.Get("queue")!.Browse(MessageState.Ready).ToList()));
        Assert.Equal(0, message.Deliveries);
    }

    private T Peek<T>(Func<ClusterState, T> query) => cluster.Cluster.Peek(query);

    private async Task CloseEarlyAsync(string path, Func<int, string> body)
    {
        var random = new Random(Seed);
        for (var caller = 0; caller < Callers; caller++)
        {
            using var socket = await SendAsync(cluster, path, body(caller));
            var until = System.Diagnostics.Stopwatch.GetTimestamp() + (long)(random.NextDouble() * 0.005 * System.Diagnostics.Stopwatch.Frequency);
            while (System.Diagnostics.Stopwatch.GetTimestamp() < until)
            {
                await Task.Yield();
            }
        }
    }

    private static async Task<Socket> SendAsync(ClusterFixture cluster, string path, string body)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(cluster.Address.Host, cluster.Address.Port);
        await socket.SendAsync(Encoding.ASCII.GetBytes(
            $"POST {path} HTTP/1.1\r\nHost: {cluster.Address.Authority}\r\nContent-Type: application/json\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
        return socket;
    }
}
