using Confluent.Kafka;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Sets up topics and a group on the brokers in <c>QUORATE_TEST_KAFKA</c>, or else on a <see cref="StubKafka"/>.</summary>
internal abstract class TestKafka : IAsyncDisposable
{
    /// <summary>Unique, because a real broker is shared.</summary>
    public string Group { get; } = $"group-{NewName()}";

    public abstract string Hosts { get; }

    public static TestKafka Start() => Environment.GetEnvironmentVariable("QUORATE_TEST_KAFKA") is { Length: > 0 } hosts ? new Real(hosts) : new Stubbed();

    /// <summary>Creates a topic with one replica, and returns its name.</summary>
    public abstract Task<string> CreateAsync(int partitions = 1, Dictionary<string, string>? settings = null);

    /// <summary>Returns the name for a topic that the test must create by itself.</summary>
    public virtual string Reserve() => NewName();

    /// <param name="value">Null for tombstones.</param>
    public async Task ProduceAsync(string topic, int count, int partition = 0, string? value = "1", TimeSpan age = default)
    {
        using var producer = new ProducerBuilder<string, string?>(new ProducerConfig { BootstrapServers = Hosts }).Build();
        await SendAsync(producer, new(topic, partition), count, value, age);
    }

    /// <summary>Appends records to partition 0, followed by a transaction marker.</summary>
    public abstract Task TransactAsync(string topic, int count, bool commits);

    /// <summary>Appends one record to partition 0 in a transaction that stays open.</summary>
    public abstract Task OpenTransactionAsync(string topic);

    /// <summary>Commits an offset of partition 0 for <see cref="Group"/>.</summary>
    public abstract Task CommitAsync(string topic, long offset, int partition = 0);

    /// <summary>Adds a member to <see cref="Group"/> that never commits.</summary>
    public abstract void Join(string topic);

    public abstract Task DeleteBeforeAsync(string topic, long offset);

    public abstract ValueTask DisposeAsync();

    private static string NewName() => $"test-{Guid.NewGuid():N}";

    private static Task SendAsync(IProducer<string, string?> producer, TopicPartition to, int count, string? value = "1", TimeSpan age = default) =>
        Task.WhenAll(Enumerable.Range(0, count)
            .Select(i => producer.ProduceAsync(to, new() { Key = $"k{i}", Value = value, Timestamp = new(DateTime.UtcNow - age) })));

    private sealed class Stubbed : TestKafka
    {
        private readonly StubKafka _stub = new();

        public Stubbed()
        {
            _stub.Defaults["retention.ms"] = "604800000";
            _stub.Defaults["retention.bytes"] = "-1";
            _stub.Grant(
                DocumentedPermissions.Systems, "Monitor depth and lag", "View messages and their timestamps", SystemActions.Replay, SystemActions.ResetOffsets,
                SystemActions.CreateTopic, SystemActions.AddPartitions, SystemActions.SetRetention, SystemActions.DeleteGroup,
                SystemActions.DeleteOffsets, SystemActions.ConfigureTopic, SystemActions.DeleteRecords,
                SystemActions.DeleteTopic);
        }

        public override string Hosts => _stub.Address;

        public override Task<string> CreateAsync(int partitions = 1, Dictionary<string, string>? settings = null)
        {
            var name = NewName();
            _stub.Create(name, partitions).Settings = settings ?? [];
            Array.ForEach(_stub[name].Partitions, log => log.Replicas = log.InSync = [1]);
            return Task.FromResult(name);
        }

        /// <summary>To a consumer, aborted records are offsets without a record, as markers are.</summary>
        public override async Task TransactAsync(string topic, int count, bool commits)
        {
            await _stub.ProduceAsync(topic, Enumerable.Repeat<(string?, string)>(("k", "1"), commits ? count : 0));
            await _stub.MarkAsync(topic, commits ? 1 : count + 1);
        }

        public override Task OpenTransactionAsync(string topic)
        {
            _stub[topic].Partitions[0].OpenAt = _stub[topic].Partitions[0].End;
            return ProduceAsync(topic, 1);
        }

        public override Task CommitAsync(string topic, long offset, int partition = 0)
        {
            _stub.Commits[(Group, topic, partition)] = offset;
            _stub.Groups[Group] = new(0) { IsSimple = true };
            return Task.CompletedTask;
        }

        public override void Join(string topic) => _stub.Groups[Group] = new(1) { Assigned = topic };

        public override Task DeleteBeforeAsync(string topic, long offset) => Task.FromResult(_stub[topic].Partitions[0].Start = offset);

        public override ValueTask DisposeAsync()
        {
            _stub.Dispose();
            return default;
        }
    }

    private sealed class Real(string hosts) : TestKafka
    {
        private readonly IAdminClient _admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = hosts }).Build();
        private readonly List<string> _topics = [];
        private IProducer<string, string?>? _transactional;
        private IConsumer<string, string>? _member;

        public override string Hosts => hosts;

        public override string Reserve()
        {
            _topics.Add(NewName());
            return _topics[^1];
        }

        public override async Task<string> CreateAsync(int partitions = 1, Dictionary<string, string>? settings = null)
        {
            var name = NewName();
            await _admin.CreateTopicsAsync([new() { Name = name, NumPartitions = partitions, ReplicationFactor = 1, Configs = settings }]);
            _topics.Add(name);
            await Eventually.HoldsAsync(() => _admin.GetMetadata(Eventually.Deadline).Topics.Exists(topic => topic.Topic == name));
            return name;
        }

        public override async Task TransactAsync(string topic, int count, bool commits)
        {
            var producer = Begin();
            await SendAsync(producer, new(topic, 0), count - 1);
            var last = await producer.ProduceAsync(new TopicPartition(topic, 0), new() { Value = "1" });
            (commits ? producer.CommitTransaction : (Action<TimeSpan>)producer.AbortTransaction)(Eventually.Deadline);

            // The broker writes the marker after it responds.
            using var reader = Consumer();
            await Eventually.HoldsAsync(() => reader.QueryWatermarkOffsets(new(topic, 0), Eventually.Deadline).High > last.Offset + 1);
        }

        public override Task OpenTransactionAsync(string topic) => SendAsync(Begin(), new(topic, 0), 1);

        /// <summary>A new cluster rejects commits until it has created and loaded its offsets topic.</summary>
        public override Task CommitAsync(string topic, long offset, int partition = 0) => Eventually.HoldsAsync(() =>
        {
            using var consumer = Consumer();
            return Record.Exception(() => consumer.Commit([new(topic, partition, offset)])) is null;
        });

        public override void Join(string topic)
        {
            (_member = Consumer()).Subscribe(topic);
            Assert.NotNull(_member.Consume(Eventually.Deadline));
        }

        public override Task DeleteBeforeAsync(string topic, long offset) => _admin.DeleteRecordsAsync([new(topic, 0, offset)]);

        public override async ValueTask DisposeAsync()
        {
            _member?.Close();
            _member?.Dispose();
            _transactional?.Dispose();
            _topics.RemoveAll(
                name => !_admin.GetMetadata(Eventually.Deadline).Topics.Exists(topic => topic.Topic == name));
            await (_topics is [] ? Task.CompletedTask : _admin.DeleteTopicsAsync(_topics));
            _admin.Dispose();
        }

        private IConsumer<string, string> Consumer() => new ConsumerBuilder<string, string>(
            new ConsumerConfig { BootstrapServers = hosts, GroupId = Group, EnableAutoCommit = false, AutoOffsetReset = AutoOffsetReset.Earliest }).Build();

        private IProducer<string, string?> Begin()
        {
            if (_transactional is null)
            {
                _transactional = new ProducerBuilder<string, string?>(new ProducerConfig { BootstrapServers = hosts, TransactionalId = Group }).Build();
                _transactional.InitTransactions(Eventually.Deadline);
            }

            _transactional.BeginTransaction();
            return _transactional;
        }
    }
}
