using System.Text;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Logs.Connections;

namespace Quorate.Engines.Connections;

/// <summary>The clients of one Kafka. They log nothing by themselves.</summary>
public sealed class KafkaConnection : IDisposable
{
    /// <summary>The largest request that a broker accepts by default. Below it, the topic's <c>max.message.bytes</c> decides.</summary>
    private const int MaxMessageBytes = 100 << 20;

    private const int MaxTokenFailureLength = 300;
    private const string NoToken = "Failed to acquire SASL OAUTHBEARER token";
    private const string TokenAdvice = "OAuth authentication failed. Check the client's id and secret, 'tokenEndpoint', 'tokenCa' and 'scope'. Cause";

    /// <summary>The machine's CAs: as configured for OpenSSL, on Debian and Alpine, and on SUSE.</summary>
    private static readonly string?[] CaBundles =
        [Environment.GetEnvironmentVariable("SSL_CERT_FILE"), "/etc/ssl/certs/ca-certificates.crt", "/etc/ssl/ca-bundle.pem"];

    private readonly ConnectionString _address;
    private readonly ProducerConfig _producing;
    private readonly Lazy<IAdminClient> _admin;
    private readonly Lock _gate = new();
    private volatile Error? _lastError;
    private volatile bool _hasResponded;
    private volatile string[] _discovered;
    private bool _isDisposed;
    private int _metadataCalls;

    /// <param name="createsTopics">Whether a broker may create a topic because it is named.</param>
    public KafkaConnection(ConnectionString address, bool createsTopics = false)
        : this(address, createsTopics, [])
    {
    }

    /// <param name="discovered">The brokers that an earlier connection has found, as <c>host:port</c>.</param>
    public KafkaConnection(ConnectionString address, bool createsTopics, string[] discovered)
    {
        if (ConnectionString.KafkaPlatformError is { } unsupported)
        {
            throw new PlatformNotSupportedException(unsupported);
        }

        _address = address;
        _discovered = discovered;
        var settings = _producing = new ProducerConfig(Settings())
        {
            Acks = Acks.All,
            LingerMs = 0,
            MessageTimeoutMs = 10_000,
            MessageMaxBytes = MaxMessageBytes,
            AllowAutoCreateTopics = createsTopics,
        };

        // By default, keys map to partitions as in the Java client. The library's own default is CRC32.
        settings.Set("partitioner", address["partitioner"] switch { "crc32" => "consistent_random", "fnv1a" => "fnv1a_random", _ => "murmur2_random" });
        Producer = CreateProducer(settings);
        _admin = new(() => new DependentAdminClientBuilder(Producer.Handle).Build());
    }

    /// <summary>Whether the brokers are from before 0.10, and cannot say their version.</summary>
    public bool IsOld => IsOldBroker(_address);

    public IProducer<byte[]?, byte[]?> Producer { get; }

    /// <summary>Never call <c>ListConsumerGroupsAsync</c>: it ends the process when a broker does not answer.</summary>
    public IAdminClient Admin => _admin.Value;

    private bool UsesOAuth => _address["sasl"] == "oauthbearer";

    /// <inheritdoc cref="IsOld"/>
    public static bool IsOldBroker(ConnectionString address) => address["version"] is { } version && Version.Parse(version) < new Version(0, 10);

    /// <summary>The brokers of a cluster, as <c>host:port</c>.</summary>
    public static string[] HostsOf(Metadata metadata) =>
        [.. metadata.Brokers.Select(each => each.Host.Contains(':') ? $"[{each.Host}]:{each.Port}" : $"{each.Host}:{each.Port}")];

    /// <param name="topic">Null: of all topics.</param>
    /// <exception cref="KafkaException">With the reason why a connection failed last: a request only says that it timed out, also when a password is wrong.</exception>
    public async Task<Metadata> MetadataAsync(string? topic, TimeSpan patience)
    {
        try
        {
            var metadata = await Blocking(() => GetMetadata(topic, patience));
            (_lastError, _hasResponded) = (null, true);
            _discovered = HostsOf(metadata);
            return metadata;
        }
        catch (KafkaException error) when (!_hasResponded && error.Error.Code is ErrorCode.Local_Transport or ErrorCode.Local_TimedOut
            && KafkaAdvice.ForSilence(_address, _lastError?.Reason) is { } advice)
        {
            throw new KafkaException(new Error(error.Error.Code, $"{advice} {(_lastError ?? error.Error).Reason}"), error);
        }
        catch (KafkaException error) when (_lastError is { } cause)
        {
            throw new KafkaException(cause, error);
        }
        catch (KafkaException error) when (UsesOAuth && error.Error.Code == ErrorCode.Local_Transport)
        {
            // The library opens no connection until it has a token.
            throw new KafkaException(new Error(error.Error.Code, $"The token endpoint or the broker did not respond. {error.Error.Reason}"), error);
        }
    }

    /// <summary>Continues to wait during <paramref name="extension"/>, unless a connection has failed.</summary>
    /// <remarks>The library waits for the whole timeout even after a refused connection or a wrong password.</remarks>
    internal async Task<Metadata> MetadataAsync(
        string? topic, TimeSpan patience, TimeSpan extension, CancellationToken cancel)
    {
        for (var left = extension; ; left -= patience)
        {
            try
            {
                return await MetadataAsync(topic, patience);
            }
            catch (KafkaException error) when (left >= patience && _lastError is null
                && error.Error.Code is ErrorCode.Local_Transport or ErrorCode.Local_TimedOut)
            {
                cancel.ThrowIfCancellationRequested();
            }
        }
    }

    /// <exception cref="KafkaException">The broker does not respond, or denies DescribeConfigs.</exception>
    public async Task<Dictionary<string, string>> TopicSettingsAsync(string topic, TimeSpan patience) =>
        (await Admin.DescribeConfigsAsync([new() { Type = ResourceType.Topic, Name = topic }], new() { RequestTimeout = patience }))[0]
            .Entries.ToDictionary(entry => entry.Key, entry => entry.Value.Value);

    /// <summary>The broker's error. The exception of a request with several items says only that one of them failed.</summary>
    public static Error CauseOf(KafkaException failure)
    {
        var errors = failure switch
        {
            CreateTopicsException each => each.Results.Select(result => result.Error),
            CreatePartitionsException each => each.Results.Select(result => result.Error),
            IncrementalAlterConfigsException each => each.Results.Select(result => result.Error),
            DeleteGroupsException each => each.Results.Select(result => result.Error),
            DeleteTopicsException each => each.Results.Select(result => result.Error),
            DescribeAclsException each => [each.Result.Error],
            DeleteRecordsException each => each.Results.Select(result => result.Error),
            DescribeConfigsException each => each.Results.Select(result => result.Error),
            DescribeConsumerGroupsException each => each.Results.ConsumerGroupDescriptions.Select(group => group.Error),
            ListOffsetsException each => each.Result.ResultInfos.Select(info => info.TopicPartitionOffsetError.Error),
            ListConsumerGroupOffsetsException each => each.Results.SelectMany(result => ErrorsOf(result.Error, result.Partitions)),
            AlterConsumerGroupOffsetsException each => each.Results.SelectMany(result => ErrorsOf(result.Error, result.Partitions)),
            _ => [],
        };
        return errors.FirstOrDefault(error => error is { IsError: true }) ?? failure.Error;

        static IEnumerable<Error> ErrorsOf(Error own, List<TopicPartitionOffsetError>? partitions) =>
            (partitions ?? []).Select(each => each.Error).Prepend(own);
    }

    /// <summary>Polls a consumer from <see cref="CreateReader"/>.</summary>
    /// <remarks>The library looks up the group's coordinator although the consumer never joins. A denied lookup does not affect fetching.</remarks>
    /// <returns>Null if nothing arrived in time.</returns>
    public static ConsumeResult<byte[]?, byte[]?>? Read(IConsumer<byte[]?, byte[]?> reader, int waitMs)
    {
        try
        {
            return reader.Consume(waitMs);
        }
        catch (ConsumeException error) when (error.Error.Code == ErrorCode.GroupAuthorizationFailed)
        {
            return null;
        }
    }

    /// <summary>Runs a call that blocks, outside of the thread pool.</summary>
    public static Task<T> Blocking<T>(Func<T> call) => Task.Factory.StartNew(call, CancellationToken.None, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously, TaskScheduler.Default);

    /// <summary>A consumer to assign partitions to. It joins no group and commits nothing, and a position that is gone is an error.</summary>
    /// <param name="aheadKiB">What it fetches at a time, and before it is asked for more.</param>
    public IConsumer<byte[]?, byte[]?> CreateReader(int aheadKiB, int waitMs) => new ConsumerBuilder<byte[]?, byte[]?>(new ConsumerConfig(Settings())
    {
        GroupId = "quorate-reader",
        EnableAutoCommit = false,
        EnableAutoOffsetStore = false,
        EnablePartitionEof = true,
        CheckCrcs = true,
        AutoOffsetReset = AutoOffsetReset.Error,
        IsolationLevel = IsolationLevel.ReadCommitted,
        FetchWaitMaxMs = waitMs,
        FetchErrorBackoffMs = 50,
        FetchQueueBackoffMs = 10,
        MaxPartitionFetchBytes = aheadKiB << 10,
        QueuedMaxMessagesKbytes = aheadKiB,
    }).SetLogHandler((_, _) => { }).SetErrorHandler((_, error) => Note(error)).Build();

    /// <summary>Creates a producer whose own retries neither duplicate nor reorder records. An old broker cannot ensure that, so it gets no retries.</summary>
    /// <param name="failed">Receives the errors of the producer as a whole.</param>
    public IProducer<byte[]?, byte[]?> CreateOrderedProducer(Action<Error> failed) => CreateProducer(new ProducerConfig(_producing.ToDictionary())
    {
        EnableIdempotence = !IsOld,
        MessageSendMaxRetries = IsOld ? 0 : null,
        LingerMs = 1,
        DeliveryReportFields = "status",
    }, failed);

    /// <summary>Creates a producer like <see cref="Producer"/>, with its own metadata.</summary>
    /// <param name="failed">Receives the errors of the producer as a whole.</param>
    public IProducer<byte[]?, byte[]?> CreatePlainProducer(Action<Error> failed) => CreateProducer(_producing, failed);

    /// <summary>If metadata calls are in progress, the last of them closes the clients.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            var canClose = !_isDisposed && _metadataCalls == 0;
            _isDisposed = true;
            if (!canClose)
            {
                return;
            }
        }

        Close();
    }

    /// <summary>
    /// The library does not keep its native client alive during this call, so closing it would crash the process.
    /// </summary>
    private Metadata GetMetadata(string? topic, TimeSpan timeout)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            _metadataCalls++;
        }

        try
        {
            return topic is null ? Admin.GetMetadata(timeout) : Admin.GetMetadata(topic, timeout);
        }
        finally
        {
            EndMetadataCall();
        }
    }

    private void EndMetadataCall()
    {
        lock (_gate)
        {
            _metadataCalls--;
            if (!_isDisposed || _metadataCalls > 0)
            {
                return;
            }
        }

        Close();
    }

    private void Close()
    {
        if (_admin.IsValueCreated)
        {
            _admin.Value.Dispose();
        }

        Producer.Dispose();
    }

    private void Note(Error error) => _lastError = error.Code == ErrorCode.Local_AllBrokersDown ? _lastError
        : error.Reason.StartsWith(NoToken, StringComparison.Ordinal) ? new(error.Code, TokenAdvice + TokenFailure(error.Reason[NoToken.Length..]))
        : KafkaAdvice.ForCertificate(error.Reason) is { } advice ? new(error.Code, advice, error.IsFatal)
        : error;

    /// <summary>The reason contains the response of the token endpoint, which can repeat the credentials.</summary>
    private string TokenFailure(string reason)
    {
        var basic = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{_address.User}:{_address.Password}"));
        reason = reason.Replace(basic, "…", StringComparison.Ordinal).Replace(_address.Password!, "…", StringComparison.Ordinal).ReplaceLineEndings(" ");
        return reason[..Math.Min(reason.Length, MaxTokenFailureLength)];
    }

    /// <summary>A new client must also connect while the brokers in the connection string are down.</summary>
    private string BootstrapServers() => string.Join(',', _address.Hosts.Union(_discovered));

    private Dictionary<string, string> Settings() => new Dictionary<string, string?>
    {
        ["bootstrap.servers"] = BootstrapServers(),
        ["client.id"] = "quorate",
        ["reconnect.backoff.max.ms"] = "1000",

        // A frozen broker keeps its connections open and reports no error. By default, it is replaced only after minutes.
        ["socket.timeout.ms"] = "15000",
        ["topic.metadata.refresh.interval.ms"] = "10000",
        ["metadata.max.age.ms"] = "30000",
        ["enable.metrics.push"] = "false",
        ["security.protocol"] = (_address.User is null ? "" : "sasl_") + (_address.UsesTls ? "ssl" : "plaintext"),
        ["sasl.mechanism"] = _address.User is null ? null : (_address["sasl"] ?? "plain").ToUpperInvariant(),
        [UsesOAuth ? "sasl.oauthbearer.client.id" : "sasl.username"] = _address.User,
        [UsesOAuth ? "sasl.oauthbearer.client.secret" : "sasl.password"] = _address.Password,
        ["sasl.oauthbearer.method"] = UsesOAuth ? "oidc" : null,
        ["sasl.oauthbearer.token.endpoint.url"] = _address["tokenEndpoint"],

        // The library puts the scope into the form as it is.
        ["sasl.oauthbearer.scope"] = _address.List("scope") is [_, ..] scopes ? Uri.EscapeDataString(string.Join(' ', scopes)) : null,
        ["sasl.oauthbearer.extensions"] = _address.List("extensions") is [_, ..] extensions ? string.Join(',', extensions) : null,

        // By default, and also with "probe", the library needs a file that only Red Hat's distributions have.
        ["https.ca.location"] = _address["tokenCa"] ?? (UsesOAuth && OperatingSystem.IsLinux() ? Array.Find(CaBundles, File.Exists) : null),
        ["ssl.ca.location"] = _address["ca"],
        ["ssl.certificate.location"] = _address["cert"],
        ["ssl.key.location"] = _address["key"] ?? _address["cert"],
        ["api.version.request"] = IsOld ? "false" : null,
        ["broker.version.fallback"] = IsOld ? _address["version"] : null,
    }.Where(setting => setting.Value is not null).ToDictionary(setting => setting.Key, setting => setting.Value!);

    private IProducer<byte[]?, byte[]?> CreateProducer(ProducerConfig settings, Action<Error>? failed = null) =>
        new ProducerBuilder<byte[]?, byte[]?>(new ProducerConfig(settings.ToDictionary()) { BootstrapServers = BootstrapServers() })
            .SetLogHandler((_, _) => { }).SetErrorHandler((_, error) => (Note + failed)(error)).Build();
}
