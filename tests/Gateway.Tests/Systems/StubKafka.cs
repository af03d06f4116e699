using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// A stub of one Kafka broker, written from the protocol's documentation. It has what librdkafka's mock cluster lacks: ACLs, topic settings, a creation
/// policy and groups of the new consumer protocol. It speaks one version of each request, and its ACLs apply to every client named <c>quorate</c>.
/// </summary>
internal sealed partial class StubKafka : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, Topic> _topics = new();
    private readonly Dictionary<(string Group, string Topic, int Partition), int> _commitEpochs = [];
    private readonly Lazy<IProducer<byte[]?, byte[]?>> _producer;
    private volatile HashSet<(string Resource, AclOperation Operation)> _acls = [];

    public StubKafka()
    {
        _listener.Start();
        _producer = new(() => new ProducerBuilder<byte[]?, byte[]?>(
            new ProducerConfig { BootstrapServers = Address, LingerMs = 0, MessageMaxBytes = 8 << 20 }).Build());
        _ = AcceptAsync();
    }

    public string Address => $"{_listener.LocalEndpoint}";

    public string? ClusterId { get; init; } = "stub";

    /// <summary>
    /// Whether the response to a request for no topics lacks the id. That crashes librdkafka's DescribeCluster.
    /// </summary>
    public bool CrashesClients { get; init; }

    /// <summary>The number of brokers that the metadata lists. All have this address.</summary>
    public int ListedBrokers { get; init; } = 1;

    public ConcurrentDictionary<string, Group> Groups { get; } = new();

    public ConcurrentDictionary<(string Group, string Topic, int Partition), long> Commits { get; } = new();

    /// <summary>The topic settings that the creation policy forbids.</summary>
    public string[] Forbidden { get; set; } = [];

    public Dictionary<string, string> Defaults { get; } = [];

    /// <summary>What DescribeAcls returns for any topic. These entries are not enforced.</summary>
    public List<(string Prefix, string Principal, AclOperation Operation, AclPermissionType Type)> ListedAcls { get; } =
        [];

    /// <summary>Whether the broker is from before Kafka 4.0, and lacks ConsumerGroupDescribe.</summary>
    public bool IsClassic { get; init; }

    /// <summary>Runs before each request for the offsets of partitions, which follows that for the commits.</summary>
    public Action? BeforeOffsets { get; set; }

    public int CommitRequests { get; private set; }

    /// <summary>The error with which offset commits fail.</summary>
    public ErrorCode CommitError { get; set; }

    /// <summary>Whether the broker never responds to ConsumerGroupDescribe.</summary>
    public bool HangsOnNewGroups { get; set; }

    /// <summary>Whether the broker closes the connection after ApiVersions, as a SASL listener does for a client without credentials.</summary>
    public bool RequiresSasl { get; init; }

    public Topic this[string topic] => _topics[topic];

    /// <summary>Creates a topic, or replaces it with an empty one.</summary>
    public Topic Create(string topic, int partitions = 1) => _topics[topic] = new Topic(partitions);

    /// <summary>Replaces the ACLs with exactly those that a page of the manual lists for some purposes. Operations on topics apply to all topics.</summary>
    public void Grant(string page, params string[] purposes) => _acls =
    [
        .. from purpose in purposes
           from operation in DocumentedPermissions.Of(page, purpose, 1, "Kafka")
           select ("topic", Enum.Parse<AclOperation>(operation)),
        .. from purpose in purposes
           let spans = DocumentedPermissions.Of(page, purpose, 2, "Kafka")
           where spans.Length > 0
           select (spans.ElementAtOrDefault(1) ?? "group", Enum.Parse<AclOperation>(spans[0])),
    ];

    /// <param name="resource"><c>topic</c>, <c>group</c> for the applications' groups, or the name of one of Quorate's groups.</param>
    public void Revoke(string resource, AclOperation operation) => _acls = [.. _acls.Where(acl => acl != (resource, operation))];

    /// <summary>Writes each message as its own batch.</summary>
    public async Task ProduceAsync(string topic, params IEnumerable<(string? Key, string Value)> messages)
    {
        foreach (var (key, value) in messages)
        {
            await _producer.Value.ProduceAsync(new TopicPartition(topic, 0), new() { Key = key is null ? null : Utf8(key), Value = Utf8(value) });
        }

        static byte[] Utf8(string text) => System.Text.Encoding.UTF8.GetBytes(text);
    }

    /// <summary>Appends transaction markers to partition 0. They occupy offsets, and consumers skip them.</summary>
    public async Task MarkAsync(string topic, int count)
    {
        await ProduceAsync(topic, Enumerable.Repeat<(string?, string)>(("\0\0\0\u0001", "\0\0\0\0\0\0"), count));
        lock (_gate)
        {
            foreach (var (_, batch) in this[topic].Partitions[0].Batches.TakeLast(count))
            {
                // The attributes "transactional" and "control", and then the checksum that covers them.
                batch[22] |= 0x30;
                BinaryPrimitives.WriteUInt32BigEndian(batch.AsSpan(17), ~batch[21..].Aggregate(uint.MaxValue, System.Numerics.BitOperations.Crc32C));
            }
        }
    }

    public void Dispose()
    {
        (_producer.IsValueCreated ? _producer.Value : null)?.Dispose();
        _stop.Cancel();
        _listener.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptTcpClientAsync(_stop.Token));
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var owned = client;
        var (stream, size) = (client.GetStream(), new byte[4]);
        client.NoDelay = true;
        while (true)
        {
            await stream.ReadExactlyAsync(size, _stop.Token);
            var request = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
            await stream.ReadExactlyAsync(request, _stop.Token);
            var wire = new KafkaWire(request);
            var (api, _, correlation, clientId) = (wire.Int16(), wire.Int16(), wire.Int32(), wire.Text());
            if (api == ConsumerGroupDescribe && HangsOnNewGroups)
            {
                continue;
            }

            if (RequiresSasl && api != 18)
            {
                return;
            }

            // Simulates the broker's long poll.
            await Task.Delay(api == Fetch ? 10 : 0, _stop.Token);
            lock (_gate)
            {
                wire.Put(correlation);
                Respond(api, wire, new Principal(clientId == "quorate" ? _acls : null, client));
            }

            await stream.WriteAsync((byte[])[.. KafkaWire.BytesOf(wire.Response.Length), .. wire.Response], _stop.Token);
        }
    }

    /// <param name="IsNewProtocol">Whether the group uses the consumer protocol of KIP-848.</param>
    public sealed record Group(int Members, bool IsNewProtocol = false)
    {
        /// <summary>Kafka 4.3.1 lists a share group, but describes it as dead or missing.</summary>
        public bool IsShare { get; init; }

        /// <summary>Whether a commit has created the group, and no member has ever joined it.</summary>
        public bool IsSimple { get; init; }

        /// <summary>Whether ListGroups omits the group, as when its coordinator fails that request.</summary>
        public bool IsOmitted { get; init; }

        /// <summary>The topic whose partition 0 is assigned to each member of a classic group.</summary>
        public string? Assigned { get; init; }
    }

    public sealed class Topic(int partitions)
    {
        public Log[] Partitions { get; set; } = [.. Enumerable.Range(0, partitions).Select(_ => new Log())];

        public Dictionary<string, string> Settings { get; set; } = [];

        /// <summary>The number of batches that the topic accepts before it rejects all further ones.</summary>
        public int Accepts { get; set; } = int.MaxValue;

        public bool DeniesRead { get; set; }

        /// <summary>The connections that have fetched from the topic. Requests are not counted, because a retry can arrive after its reader has closed.</summary>
        public HashSet<TcpClient> Readers { get; } = [];
    }

    public sealed class Log
    {
        public List<(long End, byte[] Bytes)> Batches { get; } = [];

        public int[] Replicas { get; set; } = [1, 1, 1];

        /// <summary>The first one leads. Kafka 4.3.1 reports an empty list for an offline partition.</summary>
        public int[] InSync { get; set; } = [1, 1, 1];

        /// <summary>Imitates what the client library returns for a leader that does not respond: a negative offset without an error.</summary>
        public bool HasNoOffsets { get; set; }

        public int Epoch { get; private set; }

        public long Start { get; set; }

        public long End { get; set; }

        /// <summary>The first offset of an open transaction.</summary>
        public long? OpenAt { get; set; }

        /// <summary>Elects a leader that has only the records before an offset.</summary>
        public void Elect(long end)
        {
            Batches.RemoveAll(batch => batch.End > end);
            End = end;
            Epoch++;
        }

        /// <summary>The start of the first batch with a record at or after a time, or -1.</summary>
        public long OffsetAt(long unixMs) => Batches.Where(batch => batch.End > Start && BinaryPrimitives.ReadInt64BigEndian(batch.Bytes.AsSpan(35)) >= unixMs)
            .Select(batch => Math.Max(BinaryPrimitives.ReadInt64BigEndian(batch.Bytes), Start)).FirstOrDefault(-1);
    }

    /// <param name="Acls">Null: a superuser.</param>
    private sealed record Principal(HashSet<(string Resource, AclOperation Operation)>? Acls, TcpClient Connection)
    {
        /// <summary>Read, Write and Delete imply Describe.</summary>
        public bool May(string resource, AclOperation operation) => Acls is null || Acls.Contains((resource, operation))
            || (operation == AclOperation.Describe
                && (May(resource, AclOperation.Read) || May(resource, AclOperation.Write) || May(resource, AclOperation.Delete)));

        public ErrorCode OnTopic(AclOperation operation) => May("topic", operation) ? ErrorCode.NoError : ErrorCode.TopicAuthorizationFailed;

        public ErrorCode OnGroup(string group, AclOperation operation) =>
            May(ResourceOf(group), operation) ? ErrorCode.NoError : ErrorCode.GroupAuthorizationFailed;

        /// <summary>The bit field of authorized operations.</summary>
        public int Operations(string resource) => Enum.GetValues<AclOperation>().Where(each => May(resource, each)).Sum(each => 1 << (int)each);

        public static string ResourceOf(string group) => group.StartsWith("quorate-", StringComparison.Ordinal) ? group : "group";
    }
}
