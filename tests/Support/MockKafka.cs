using System.Diagnostics;
using System.Net;
using System.Reflection;
using System.Runtime.InteropServices;
using Confluent.Kafka;

namespace Quorate.Testing;

/// <summary>
/// The cluster that is built into librdkafka: Kafka's protocol over real sockets, with three brokers that keep 5 MiB of each partition in memory. It cannot create topics,
/// tell their settings, list groups or delete records when a client asks.
/// </summary>
internal sealed class MockKafka : IDisposable
{
    private const string Library = "librdkafka";
    private const int AllBrokers = -1;

    private readonly nint _cluster;
    private StoppablePort[]? _ports;

    // The package has several builds of the library: the one that the client has chosen.
    // Other systems have one build, which the default search finds. macOS does not list the modules of a process.
    static MockKafka() => NativeLibrary.SetDllImportResolver(typeof(MockKafka).Assembly, (name, _, _) =>
        name == Library && OperatingSystem.IsLinux()
            ? NativeLibrary.Load(Process.GetCurrentProcess().Modules.Cast<ProcessModule>().First(module => module.ModuleName.Contains(Library)).FileName)
            : 0);

    public MockKafka(params string[] topics)
    {
        _cluster = rd_kafka_handle_mock_cluster((SafeHandle)typeof(Handle).GetProperty("LibrdkafkaHandle", BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(Producer.Handle)!);
        Array.ForEach([.. topics, "quorate", "quorate-snapshots"], topic => Create(topic));
    }

    public IProducer<string, byte[]> Producer { get; } = new ProducerBuilder<string, byte[]>([new("test.mock.num.brokers", "3"), new("log_level", "0")]).Build();

    public string Hosts => _ports is null
        ? Marshal.PtrToStringUTF8(rd_kafka_mock_cluster_bootstraps(_cluster))!
        : string.Join(',', _ports.Select(port => $"127.0.0.1:{port.Port}"));

    /// <summary>As <c>Cluster:Log</c>.</summary>
    public string Log => $"kafka://{Hosts}?unsafe=true";

    /// <summary>
    /// A cluster whose brokers <see cref="SetUp"/> can stop. The mock's own function for that binds the broker's port again, and
    /// aborts the process if the port is still in use, as it is while a child process that another test starts has a copy of it.
    /// </summary>
    public static MockKafka Stoppable(params string[] topics)
    {
        var mock = new MockKafka(topics);
        mock._ports = [.. mock.Hosts.Split(',').Select(host => new StoppablePort(IPEndPoint.Parse(host)))];
        mock.SetUp(true);
        foreach (var (index, port) in mock._ports.Index())
        {
            rd_kafka_mock_broker_set_host_port(mock._cluster, index + 1, "127.0.0.1", port.Port);
        }

        return mock;
    }

    public void Create(string topic, int partitions = 1, int copies = 3)
    {
        // The cluster's thread misses an order that follows another at once, and finds it a second later.
        Thread.Sleep(1);
        Check(rd_kafka_mock_topic_create(_cluster, topic, partitions, copies));
    }

    public void Delete(string topic) => Check(rd_kafka_mock_topic_delete(_cluster, topic));

    /// <param name="broker">From 1; -1: nobody.</param>
    public void Elect(string topic, int partition, int broker) => Check(rd_kafka_mock_partition_set_leader(_cluster, topic, partition, broker));

    public void SetUp(bool isUp, int broker = AllBrokers)
    {
        var ports = _ports ?? throw new InvalidOperationException($"Create the mock with {nameof(Stoppable)}.");
        foreach (var port in broker == AllBrokers ? ports : [ports[broker - 1]])
        {
            if (isUp)
            {
                port.Start();
            }
            else
            {
                port.Stop();
            }
        }
    }

    public void SetCoordinator(string group, int broker) => Check(rd_kafka_mock_coordinator_set(_cluster, "group", group, broker));

    public void Delay(int ms, int broker = AllBrokers) => Check(rd_kafka_mock_broker_set_rtt(_cluster, broker, ms));

    /// <summary>Fails the next requests of one type, each with one of the errors.</summary>
    public void Fail(short apiKey, params ErrorCode[] errors) => rd_kafka_mock_push_request_errors_array(_cluster, apiKey, (nuint)errors.Length, errors);

    public void Dispose()
    {
        Producer.Dispose();
        foreach (var port in _ports ?? [])
        {
            port.Dispose();
        }
    }

    private static void Check(ErrorCode code)
    {
        if (code != ErrorCode.NoError)
        {
            throw new KafkaException(code);
        }
    }

    [DllImport(Library)]
    private static extern nint rd_kafka_handle_mock_cluster(SafeHandle client);

    [DllImport(Library)]
    private static extern nint rd_kafka_mock_cluster_bootstraps(nint cluster);

    [DllImport(Library)]
    private static extern ErrorCode rd_kafka_mock_topic_create(nint cluster, string topic, int partitions, int copies);

    [DllImport(Library)]
    private static extern ErrorCode rd_kafka_mock_topic_delete(nint cluster, string topic);

    [DllImport(Library)]
    private static extern ErrorCode rd_kafka_mock_partition_set_leader(nint cluster, string topic, int partition, int broker);

    [DllImport(Library)]
    private static extern void rd_kafka_mock_broker_set_host_port(nint cluster, int broker, string host, int port);

    [DllImport(Library)]
    private static extern ErrorCode rd_kafka_mock_broker_set_rtt(nint cluster, int broker, int ms);

    [DllImport(Library)]
    private static extern ErrorCode rd_kafka_mock_coordinator_set(nint cluster, string keyType, string key, int broker);

    [DllImport(Library)]
    private static extern void rd_kafka_mock_push_request_errors_array(nint cluster, short apiKey, nuint count, ErrorCode[] errors);
}
