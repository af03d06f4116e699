using System.Collections.Concurrent;
using System.Security.Cryptography;
using Quorate.Peers.Keys;

namespace Quorate.Peers.Tests;

public sealed class ConnectionTests : LoopbackTest
{
    [LinuxFact(Needs.Tls13)]
    public async Task SimultaneousDials_LeaveOneConnection()
    {
        for (var round = 0; round < 10; round++)
        {
            var (one, other) = (Start(), Start());
            one.AddAddress(other.Addresses[0]);
            other.AddAddress(one.Addresses[0]);
            AdmitEachOther(one, other);

            await UntilAsync(() => (one.Find(other.Id), other.Find(one.Id)) is ({ } here, { } there) && here.IsDialer != there.IsDialer);
            await Task.WhenAll(one.DisposeAsync().AsTask(), other.DisposeAsync().AsTask());
        }
    }

    [LinuxFact(Needs.Tls13)]
    public async Task ClosedConnection_IsReplaced_AndEventsAlternate()
    {
        var (host, peer, events) = (Start(), Start(), new ConcurrentQueue<(bool IsConnected, PeerConnection Connection)>());
        host.Connected += connection => events.Enqueue((true, connection));
        host.Disconnected += connection => events.Enqueue((false, connection));
        AdmitEachOther(host, peer);
        host.AddAddress(peer.Addresses[0]);
        await UntilAsync(() => !events.IsEmpty);

        events.First().Connection.Close("The test closed it.");
        await UntilAsync(() => events.Count >= 3);
        await host.DisposeAsync();

        Assert.All(events.Chunk(2), pair => Assert.Equal([(true, pair[0].Connection), (false, pair[0].Connection)], pair));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Connected_WaitsUntilBothSidesAdmitEachOther()
    {
        var (early, late) = (Start(), Start());
        early.Admit([late.Id]);
        early.AddAddress(late.Addresses[0]);
        await UntilAsync(() => early.LastError(late.Id)?.Contains("may not admit this key", StringComparison.Ordinal) == true);
        Assert.Empty(early.Connections.Concat(late.Connections));

        late.Admit([early.Id]);
        await UntilMeshAsync(early, late);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task RemovedKey_IsDisconnected_AndLosesAccess()
    {
        var (host, key) = (Start(), PeerKey.Generate());
        host.Admit([key.Id]);
        using var stream = await (await ConnectAsAsync(host, key)).OpenAsync(Echo, Deadline);

        host.Admit([]);

        await Assert.ThrowsAsync<IOException>(() => stream.ReadMessageAsync(1, Deadline).AsTask());
        var again = await ConnectAsAsync(host, key);
        await Assert.ThrowsAsync<IOException>(() => again.OpenAsync(Echo, Deadline));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task PeerThatStopsResponding_IsDisconnected()
    {
        var (host, key) = (Start(Patient with { PingTimeout = Soon }), PeerKey.Generate());
        host.Admit([key.Id]);
        await UntilClosedAsync(await HandshakeAsync(host, key));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task RestartedPeer_ReplacesItsDeadConnection()
    {
        var (host, key) = (Start(), PeerKey.Generate());
        host.Admit([key.Id]);
        await using var dead = await HandshakeAsync(host, key);
        await UntilAsync(() => host.AnyConnection(key.Id) is not null);

        var restarted = Start(Through(host), key);
        restarted.Admit([host.Id]);

        await UntilMeshAsync(host, restarted);
        await UntilClosedAsync(dead);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task HostOfAnotherNetwork_IsNotConnected()
    {
        var host = Start(Patient with { Network = "one" });
        var other = Start(Through(host) with { Network = "another" });
        AdmitEachOther(host, other);

        await UntilAsync(() => other.LastError(host.Id)?.Contains("another cluster", StringComparison.Ordinal) == true);
        Assert.Empty(host.Connections.Concat(other.Connections));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task AllKeysOfTheLargestCluster_CanBeAdmitted()
    {
        using var key = PeerKey.Generate();
        await using var host = new PeerHost(key, Patient);
        var keys = Enumerable.Range(0, 2 * 100 * 17).Select(_ => PeerId.FromPublicKey(RandomNumberGenerator.GetBytes(PeerId.KeyLength)));

        Assert.Null(Record.Exception(() => host.Admit(keys)));
    }

    [LinuxFact(Needs.Tls13)]
    public void DefaultOptions_ListenOnLoopback_AndNameNothingToDial()
    {
        var options = new PeerHostOptions();
        Assert.Equal("127.0.0.1", Assert.Single(Start(options).Addresses).Host);
        Assert.Empty(options.BootstrapNodes);
    }
}
