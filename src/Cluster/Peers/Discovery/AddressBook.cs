using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Quorate.Node.Storage;
using Quorate.Peers.Keys;

namespace Quorate.Peers.Discovery;

/// <summary>The newest address record of each key, this host's included, and addresses from the configuration. Thread-safe.</summary>
internal sealed class AddressBook(PeerKey key, string network)
{
    /// <summary>Enough for all keys of the largest cluster, before and after a change of members.</summary>
    public const int MaxRecords = 4096;

    private readonly Lock _gate = new();
    private readonly Dictionary<PeerId, AddressRecord> _records = [];
    private readonly List<Multiaddress> _hints = [];

    public byte[] NetworkHash { get; } = SHA256.HashData(Encoding.UTF8.GetBytes(network));

    public Wakeup Changed { get; } = new();

    /// <summary>The sequence number starts at the time, so that it also grows when the file is lost.</summary>
    public void Publish(IEnumerable<Multiaddress> addresses)
    {
        lock (_gate)
        {
            var next = _records.TryGetValue(key.Id, out var last) ? last.Sequence + 1 : 0;
            Store(AddressRecord.Sign(key, NetworkHash, Math.Max(next, (ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()), addresses));
        }
    }

    /// <summary>Keeps the record if it is newer. Returns whether it is the first for its key.</summary>
    /// <exception cref="IOException">The signature is invalid.</exception>
    public bool Merge(AddressRecord record)
    {
        lock (_gate)
        {
            if (_records.TryGetValue(record.Peer, out var known) && known.Sequence >= record.Sequence)
            {
                return false;
            }

            Store(record.IsSignedFor(NetworkHash) ? record : throw new IOException("An address record has an invalid signature."));
            if (record.Peer == key.Id && known is not null)
            {
                Publish(known.Addresses); // An earlier run used a higher number, because its clock was ahead.
            }

            return known is null;
        }
    }

    public void AddHint(Multiaddress address)
    {
        lock (_gate)
        {
            _hints.Remove(address);
            _hints.Add(address);
        }
    }

    public void Remove(PeerId peer)
    {
        lock (_gate)
        {
            _hints.RemoveAll(hint => hint.Peer == peer);
            _records.Remove(peer);
            Changed.Set();
        }
    }

    public Multiaddress[] AddressesOf(PeerId peer)
    {
        lock (_gate)
        {
            var signed = _records.GetValueOrDefault(peer)?.Addresses ?? [];
            return [.. signed.Select(address => address with { Peer = peer }).Union(_hints.Where(hint => hint.Peer == peer))];
        }
    }

    public AddressRecord[] Records()
    {
        lock (_gate)
        {
            return [.. _records.Values];
        }
    }

    /// <summary>Returns the number of lines that were skipped as corrupt. Keys that are not admitted yet are loaded too.</summary>
    public int Load(string path)
    {
        var corrupt = 0;
        foreach (var line in File.Exists(path) ? File.ReadLines(path).Take(MaxRecords) : [])
        {
            if (Base64.IsValid(line) && AddressRecord.Parse(Convert.FromBase64String(line)) is { } record && record.IsSignedFor(NetworkHash))
            {
                Store(record);
            }
            else
            {
                corrupt++;
            }
        }

        return corrupt;
    }

    public void Save(string path)
    {
        Disk.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        using (var file = Disk.Open(path + ".tmp", FileMode.Create, FileAccess.Write))
        {
            file.Write(Encoding.ASCII.GetBytes(string.Concat(Records().Select(record => Convert.ToBase64String(record.Bytes) + "\n"))));
            Disk.Sync(file);
        }

        Disk.Move(path + ".tmp", path);
    }

    private void Store(AddressRecord record)
    {
        lock (_gate)
        {
            _records[record.Peer] = record;
            Changed.Set();
        }
    }
}
