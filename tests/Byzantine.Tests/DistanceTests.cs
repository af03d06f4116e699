using System.Diagnostics;
using Quorate.Byzantine.Network;
using Quorate.Byzantine.Storage;
using Quorate.Peers.Keys;
using Quorate.Tendermint.Consensus;
using Xunit.Abstractions;

namespace Quorate.Byzantine.Tests;

[Trait("Category", "Slow")]
public sealed class DistanceTests(ITestOutputHelper output) : IDisposable
{
    private static readonly string Large = new('x', 900_000);

    private readonly List<DelayingProxy> _proxies = [];

    public void Dispose() => _proxies.ForEach(proxy => proxy.Dispose());

    [LinuxFact(Needs.Tls13)]
    public async Task A_large_write_costs_at_most_three_times_the_traffic_without_delay()
    {
        await using var cluster = await TestCluster.StartAsync(options =>
        {
            _proxies.Add(new DelayingProxy());
            return options with { Listen = $"127.0.0.1:{_proxies[^1].Target}", Advertise = [_proxies[^1].Address] };
        });

        // Three members must each receive the value once, so no write costs less than a third of the upper bound.
        Assert.InRange(await MeasureAsync(roundTripMs: 0), 3 * Large.Length, 9 * Large.Length);
        Assert.InRange(await MeasureAsync(roundTripMs: 80), 3 * Large.Length, 9 * Large.Length);

        async Task<long> MeasureAsync(int roundTripMs)
        {
            _proxies.ForEach(proxy => proxy.RoundTripMs = roundTripMs);
            var (before, began) = (_proxies.Sum(proxy => proxy.Bytes), Stopwatch.GetTimestamp());
            await cluster.PutAsync("a", $"{roundTripMs}", Large);
            var took = Stopwatch.GetElapsedTime(began);
            Assert.All(await Task.WhenAll(TestCluster.Initial.Select(name => cluster.GetAsync(name, $"{roundTripMs}"))), value => Assert.Equal(Large, value));
            var bytes = _proxies.Sum(proxy => proxy.Bytes) - before;
            output.WriteLine($"round trip {roundTripMs} ms: {bytes} bytes, {took.TotalMilliseconds:0} ms");
            return bytes;
        }
    }

    /// <summary>The test connects as a's further gateway. With a payload stream, it never reads that stream.</summary>
    [LinuxTheory(Needs.Tls13)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Votes_overtake_payloads_and_messages_are_whole_until_the_payload_stream_is_open(bool hasPayloadStream)
    {
        await using var cluster = await TestCluster.StartAsync();
        using var deadline = new CancellationTokenSource(Eventually.Deadline);
        using var key = PeerKey.Load(cluster.PathOf("a2", MemberDirectory.KeyFile));
        var bootstrap = Multiaddress.Parse(cluster["b"].Addresses[0]);
        await using var host = new PeerHost(key, new() { Network = cluster.Genesis.ClusterId.Value, BootstrapNodes = [bootstrap] });
        host.Start();
        await cluster.UntilAsync(() => host.BootstrapConnections.Count > 0);
        using var consensus = await host.BootstrapConnections[0].OpenAsync(MemberNetwork.Protocol, deadline.Token);
        await ReadUntilVoteAsync(height: 0);
        using var payloads = hasPayloadStream ? await consensus.Connection.OpenAsync(PayloadExchange.Protocol, deadline.Token) : null;
        await ReadUntilVoteAsync(cluster["b"].Engine.NextHeight + 2);

        await cluster.PutAsync("b", "key", Large);
        var frames = await ReadUntilVoteAsync(cluster["b"].Engine.NextHeight);

        Assert.Equal(hasPayloadStream, frames.Exists(frame => frame[0] > 0x80));
        Assert.Equal(hasPayloadStream, frames.TrueForAll(frame => frame.Length < 64 << 10));

        async Task<List<byte[]>> ReadUntilVoteAsync(long height)
        {
            var read = new List<byte[]>();
            while (!(read is [.., [1, ..] last] && ((Vote)MessageCodec.Decode(last)).Height >= height))
            {
                read.Add((await consensus.ReadMessageAsync(MessageCodec.MaxBytes, deadline.Token))!);
            }

            return read;
        }
    }
}
