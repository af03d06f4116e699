using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Quorate.Peers.Discovery;
using Quorate.Peers.Keys;

namespace Quorate.Peers.Tests;

public sealed class DiscoveryTests : LoopbackTest
{
    private static readonly byte[] Network = SHA256.HashData([]);

    [LinuxFact(Needs.Tls13)]
    public async Task ChainOfBootstrapAddresses_BecomesAMesh()
    {
        List<PeerHost> hosts = [Start()];
        while (hosts.Count < 5)
        {
            hosts.Add(Start(Through(hosts[^1])));
        }

        AdmitEachOther([.. hosts]);
        await UntilMeshAsync([.. hosts]);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Newcomer_FindsTheInitialMembers_ThroughABootstrapNodeThatItDoesNotAdmit()
    {
        var initial = Start();
        var later = Start(Through(initial));
        var newcomer = Start(Through(later));
        newcomer.Admit([initial.Id]);
        Array.ForEach([initial, later], member => member.Admit([initial.Id, later.Id, newcomer.Id]));

        await UntilMeshAsync(newcomer, initial);
        await UntilAsync(() => newcomer.BootstrapConnections is [var only] && only.Peer == later.Id);
        Assert.Null(newcomer.Find(later.Id));
        Assert.Null(later.Find(newcomer.Id));

        newcomer.Admit([initial.Id, later.Id]);
        await UntilMeshAsync(newcomer, initial, later);
        Assert.Empty(newcomer.BootstrapConnections);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task RestartedMember_RemembersAddresses_AndIsFoundAtItsNewOne()
    {
        using var folder = new TempDirectory();
        var (first, key, file) = (Start(), PeerKey.Generate(), folder.Sub("addresses"));
        var (second, before) = (Start(Through(first)), Start(Through(first) with { AddressFile = file }, key));
        AdmitEachOther(first, second, before);
        await UntilMeshAsync(first, second, before);
        await before.DisposeAsync();
        await File.AppendAllTextAsync(file, "corrupt\nAAAA\n");

        await using var after = Start(Patient with { AddressFile = file }, key);
        after.Admit([first.Id, second.Id]);

        await UntilMeshAsync(first, second, after);
        await UntilAsync(() => second.AddressesOf(key.Id).SequenceEqual(after.Addresses) && HasLogged("Skipped 2 address records"));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task NewerRecord_SpreadsAtTheInterval_AndAnOlderOneIsIgnored()
    {
        var (first, key) = (Start(), PeerKey.Generate());
        var second = Start(Through(first) with { DiscoveryInterval = Soon });
        Array.ForEach([first, second], host => host.Admit([first.Id, second.Id, key.Id]));
        var connection = await ConnectAsAsync(first, key);
        Multiaddress old = Start().Addresses[0] with { Peer = key.Id }, moved = Start().Addresses[0] with { Peer = key.Id };

        await ExchangeAsync(connection, AddressRecord.Sign(key, Network, 1, [old]).Bytes);
        await UntilAsync(() => second.AddressesOf(key.Id).SequenceEqual([old]));
        await ExchangeAsync(connection, AddressRecord.Sign(key, Network, 2, [moved]).Bytes, AddressRecord.Sign(key, Network, 1, [old]).Bytes);

        Assert.Equal([moved], first.AddressesOf(key.Id));
        await UntilAsync(() => second.AddressesOf(key.Id).SequenceEqual([moved]));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task RecordFromARunWithAFastClock_IsSuperseded()
    {
        var (key, member) = (PeerKey.Generate(), PeerKey.Generate());
        var host = Start(key: key);
        host.Admit([member.Id]);

        var records = await ExchangeAsync(await ConnectAsAsync(host, member), AddressRecord.Sign(key, Network, 1ul << 60, Start().Addresses).Bytes);

        Assert.Equal(((1ul << 60) + 1, host.Addresses[0].Port), (records.Single().Sequence, records.Single().Addresses.Single().Port));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task InvalidRecords_AreRejected_AndThoseOfUnadmittedKeysAreIgnored()
    {
        var (host, member, absent, unadmitted) = (Start(), PeerKey.Generate(), PeerKey.Generate(), PeerKey.Generate());
        host.Admit([member.Id, absent.Id]);
        var (connection, address) = (await ConnectAsAsync(host, member), Start().Addresses[0]);
        var valid = AddressRecord.Sign(unadmitted, Network, 1, [address]).Bytes;
        var forged = AddressRecord.Sign(member, Network, 1, [address]).Bytes;
        absent.Id.PublicKey.CopyTo(forged.AsSpan(PeerId.SignatureLength));
        byte[][][] invalid =
        [
            [forged],
            [AddressRecord.Sign(absent, new byte[32], 1, [address]).Bytes],
            [AddressRecord.Sign(absent, Network, 1, Enumerable.Repeat(address, AddressRecord.MaxAddresses + 1)).Bytes],
            [valid[..100]],
            [new byte[AddressRecord.MaxBytes + 1]],
            [.. Enumerable.Repeat(valid, AddressBook.MaxRecords + 1)],
        ];

        foreach (var records in invalid)
        {
            await Assert.ThrowsAsync<IOException>(() => ExchangeAsync(connection, records));
        }

        Assert.Equal(host.Id, Assert.Single(await ExchangeAsync(connection, valid)).Peer);
        Assert.Empty(host.AddressesOf(absent.Id).Concat(host.AddressesOf(unadmitted.Id)));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task RecordsOfOneKey_CauseOneDialAtATime()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var (host, member, absent) = (Start(), PeerKey.Generate(), PeerKey.Generate());
        host.Admit([member.Id, absent.Id]);
        var connection = await ConnectAsAsync(host, member);
        var addresses = Enumerable.Repeat(Multiaddress.Parse($"{silent.LocalEndpoint}"), AddressRecord.MaxAddresses).ToArray();
        await ExchangeAsync(connection, AddressRecord.Sign(absent, Network, 1, addresses).Bytes);
        using var dial = await silent.AcceptSocketAsync(Deadline);

        for (var sequence = 2ul; sequence < 20; sequence++)
        {
            await ExchangeAsync(connection, AddressRecord.Sign(absent, Network, sequence, addresses).Bytes);
        }

        Assert.False(silent.Pending());
    }

    [LinuxFact(Needs.Tls13)]
    public async Task BootstrapNode_CanBeAName()
    {
        var host = Start(Patient with { Listen = Multiaddress.Parse("/dns4/localhost/tcp/0") });
        var other = Start(Through(host));
        AdmitEachOther(host, other);

        await UntilMeshAsync(host, other);
        await UntilAsync(() => other.AddressesOf(host.Id) is [{ Host: "localhost" }]);
    }

    /// <summary>Returns the host's records.</summary>
    private async Task<List<AddressRecord>> ExchangeAsync(PeerConnection connection, params byte[][] records)
    {
        using var stream = await connection.OpenAsync(PeerHost.DiscoveryProtocol, Deadline);
        byte[] greeting = [1, .. Network];
        stream.TrySend([greeting, .. records.Select(record => (ReadOnlyMemory<byte>)record)]);
        stream.CloseWrite();
        var messages = new List<byte[]>();
        await stream.ReceiveAsync(AddressRecord.MaxBytes, messages.Add, Deadline);
        return [.. messages.Skip(1).Select(message => AddressRecord.Parse(message)!)];
    }
}
