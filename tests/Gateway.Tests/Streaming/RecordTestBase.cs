using System.Text.Json;
using Confluent.Kafka;
using Quorate.Client;
using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Tests.Streaming;

/// <summary>Two gateways of one cluster, with the same Kafka attached.</summary>
public sealed class RecordGateways : IAsyncLifetime
{
    public const string Name = "two gateways with a Kafka";

    private readonly List<HttpClient> _clients = [];

    public ClusterFixture First { get; private set; } = null!;

    public ClusterFixture Second { get; private set; } = null!;

    internal AnyKafka Kafka { get; } = new();

    public async Task InitializeAsync()
    {
        string[] settings =
            ["--Auth:Mode=Tokens", $"--Systems:events=kafka://{Kafka.Hosts}?allow=produce,consume,tail,publish", $"--Systems:closed=kafka://{Kafka.Hosts}"];
        First = await ClusterFixture.StartAsync(settings);
        Second = await ClusterFixture.JoinAsync(First, settings);
        await UntilReadAsync(First);
        await UntilReadAsync(Second);
    }

    public static Task UntilReadAsync(ClusterFixture gateway) =>
        Eventually.HoldsAsync(() => gateway.Service<SystemSet>().Require("events").View.ReadAt is not null);

    public QuorateClient At(ClusterFixture gateway, string? token = null)
    {
        _clients.Add(new HttpClient { BaseAddress = gateway.Address });
        return new(_clients[^1], token ?? First.Token);
    }

    public async Task DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await Second.DisposeAsync();
        await First.DisposeAsync();
        await Kafka.DisposeAsync();
    }
}

[CollectionDefinition(RecordGateways.Name)]
public sealed class RecordCollection : ICollectionFixture<RecordGateways>;

/// <summary>Gives each test a topic with two partitions.</summary>
public abstract class RecordTestBase(RecordGateways gateways) : IAsyncLifetime
{
    protected const string Events = "events";

    protected RecordGateways Gateways => gateways;

    protected QuorateClient First { get; } = gateways.At(gateways.First);

    protected QuorateClient Second { get; } = gateways.At(gateways.Second);

    protected ApiClient Api => gateways.First.Api;

    protected string Topic { get; private set; } = "";

    protected string Route => Routes.OfSystem(Events, "records", Topic);

    protected CancellationToken Deadline { get; } = new CancellationTokenSource(2 * Eventually.Deadline).Token;

    public async Task InitializeAsync() => Topic = await gateways.Kafka.CreateTopicAsync(2);

    public Task DisposeAsync() => Task.CompletedTask;

    protected static string ValuesOf(IEnumerable<SystemRecord> records) => string.Join(' ', records.Select(record => record.Value));

    protected static NewRecord[] Texts(int partition, params string[] values) =>
        Array.ConvertAll(values, value => new NewRecord(JsonSerializer.SerializeToElement(value), Partition: partition));

    protected async Task ProduceAsync(int partition, params string[] values) =>
        Assert.All((await First.ProduceRecordsAsync(Events, Topic, Texts(partition, values))).Results, result => Assert.Null(result.Error));

    /// <summary>A consumer of the client library, in the group that has the topic's name.</summary>
    protected IConsumer<byte[]?, byte[]?> Library() => new ConsumerBuilder<byte[]?, byte[]?>(
        new ConsumerConfig(gateways.Kafka.Settings()) { GroupId = Topic, EnableAutoCommit = false, AutoOffsetReset = AutoOffsetReset.Earliest }).Build();

    protected long End(int partition)
    {
        using var library = Library();
        return library.QueryWatermarkOffsets(new(Topic, partition), Eventually.Deadline).High;
    }

    protected long Committed(int partition)
    {
        using var library = Library();
        return library.Committed([new(Topic, partition)], Eventually.Deadline)[0].Offset;
    }

    protected async Task<List<SystemRecord>> TailAsync(TailOptions options, int count) =>
        await First.TailRecordsAsync(Events, Topic, options, Deadline).SelectMany(message => message.Records).Take(count).ToListAsync();
}
