using System.Globalization;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;
using Quorate.Logs.Connections;
using Quorate.Logs.Logs;

namespace Quorate.Engines.Logs;

/// <summary>Keeps a cluster in two topics: the path of the connection string, by default <c>quorate</c>, and the same with <c>-snapshots</c>.</summary>
public sealed class KafkaEngine : ILogEngine
{
    private const int Copies = 3;
    private const string InSync = "min.insync.replicas";
    private const string UncleanElection = "unclean.leader.election.enable";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>Numbers above zero are the least that will do.</summary>
    private static readonly (string Name, string Value, string Otherwise)[] Safe =
    [
        (InSync, "2", "the crash of one broker can lose acknowledged writes"),
        (UncleanElection, "false", "a broker that lacks acknowledged writes can become the leader"),
        ("cleanup.policy", "delete", "compaction drops commands"),
        ("retention.ms", "-1", "the broker deletes records that are still needed"),
        ("retention.bytes", "-1", "the broker deletes records that are still needed"),
        ("max.message.bytes", "1000000", "large records are rejected"),
    ];

    /// <summary>
    /// The settings to leave out in each attempt to create a topic. A broker's policy may forbid them, and Kafka's defaults for them are safe.
    /// </summary>
    private static readonly string[][] Omissions = [[], [UncleanElection], [UncleanElection, "cleanup.policy", "retention.bytes", "max.message.bytes"]];

    private readonly ConnectionString _address;
    private readonly KafkaConnection _kafka;
    private readonly string[] _topics;
    private int _needed = 1;

    public KafkaEngine(ConnectionString address)
    {
        (_address, _kafka) = (address, new KafkaConnection(address, createsTopics: address.Has("unsafe")));
        _topics = TopicsOf(address);
        (Commands, Snapshots) = (new KafkaLog(_kafka, _topics[0]), new KafkaLog(_kafka, _topics[1]));
    }

    public string Address => _address.ToString();

    public ICommandLog Commands { get; }

    public ICommandLog Snapshots { get; }

    /// <summary>That of the commands, and that of the snapshots.</summary>
    public static string[] TopicsOf(ConnectionString address) => [address.Path ?? "quorate", $"{address.Path ?? "quorate"}-snapshots"];

    /// <summary>A sentence for each setting of a topic that would lose data. One that the broker does not have does no harm.</summary>
    public static IEnumerable<string> Judge(string topic, int copies, IReadOnlyDictionary<string, string> settings) =>
        from rule in Safe.Prepend((Name: "replication.factor", Value: $"{Copies}", Otherwise: "writes are lost or rejected when one broker fails"))
        let value = rule.Name == "replication.factor" ? $"{copies}" : settings.GetValueOrDefault(rule.Name, rule.Value)
        where value != rule.Value && !(long.TryParse(rule.Value, out var least) && least > 0 && long.TryParse(value, out var number) && number > least)
        select $"The topic '{topic}' has {rule.Name}={value}, so {rule.Otherwise}. Set it to {rule.Value}.";

    public async Task<IReadOnlyList<string>> PrepareAsync(CancellationToken cancel)
    {
        var cluster = await _kafka.MetadataAsync(null, Patience);
        var checks = _topics.Select(topic => PrepareAsync(topic, cluster)).ToList();
        Task all = Task.WhenAll(checks);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A refusal is final, so it takes precedence over another topic's timeout.
        var problems = checks.Where(check => check.IsCompletedSuccessfully).SelectMany(check => check.Result).ToList();
        if (problems.Count == 0)
        {
            await all;
        }

        return problems;
    }

    public async Task<LogHealth> CheckAsync(CancellationToken cancel)
    {
        var cluster = await _kafka.MetadataAsync(_topics[0], Patience);
        return new(
            [.. from partition in cluster.Topics[0].Partitions
                where partition.PartitionId == 0
                from id in partition.Replicas.Order()
                let broker = cluster.Brokers.Find(each => each.BrokerId == id)
                select new LogCopy($"broker-{id}", broker is null ? "" : $"{broker.Host}:{broker.Port}", id == partition.Leader, broker is not null && partition.InSyncReplicas.Contains(id))
                {
                    Fault = broker is null || partition.InSyncReplicas.Contains(id) ? null : Contracts.NodeConditions.Behind,
                }],
            _needed);
    }

    public string Describe(Exception error) => error is KafkaException kafka ? KafkaConnection.CauseOf(kafka).Reason : error.Message;

    public void Dispose() => _kafka.Dispose();

    /// <summary>Such an error propagates, and the caller prepares the log again. A new topic can be unknown for a moment.</summary>
    private static bool IsTransient(ErrorCode code) => code is ErrorCode.Local_TimedOut or ErrorCode.Local_TimedOutQueue
        or ErrorCode.Local_Transport or ErrorCode.Local_AllBrokersDown or ErrorCode.Local_Resolve or ErrorCode.Local_DestroyBroker
        or ErrorCode.RequestTimedOut or ErrorCode.NetworkException or ErrorCode.NotController or ErrorCode.BrokerNotAvailable
        or ErrorCode.LeaderNotAvailable or ErrorCode.ThrottlingQuotaExceeded or ErrorCode.UnknownTopicOrPart;

    private async Task<IEnumerable<string>> PrepareAsync(string topic, Metadata cluster)
    {
        var isUnsafe = _address.Has("unsafe");
        var copies = cluster.Topics.Find(each => each.Topic == topic)?.Partitions.FirstOrDefault()?.Replicas.Length;
        var (refusal, usesDefaults) = copies is null ? await CreateAsync(topic, isUnsafe ? Math.Min(Copies, cluster.Brokers.Count) : Copies) : default;
        if (refusal is not null && !isUnsafe)
        {
            var required = string.Join(", ", Safe.Select(rule => $"{rule.Name}={rule.Value}"));
            return [$"The topic '{topic}' cannot be created ({refusal}). Create it with replication.factor={Copies}, {required}."];
        }

        if (isUnsafe || (copies is null && !usesDefaults))
        {
            _needed = isUnsafe ? 1 : Copies - 1;
            await _kafka.MetadataAsync(topic, Patience);
            return [];
        }

        // Too few replicas are final, even if the settings cannot be read now.
        var known = Judge(topic, copies ?? Copies, new Dictionary<string, string>()).ToList();
        try
        {
            var settings = await _kafka.TopicSettingsAsync(topic, Patience);
            _needed = int.Parse(settings.GetValueOrDefault(InSync, "2"), CultureInfo.InvariantCulture);
            return Judge(topic, copies ?? Copies, settings);
        }
        catch (KafkaException error) when (KafkaConnection.CauseOf(error) is { } cause
            && (known.Count > 0 || !IsTransient(cause.Code)))
        {
            var isDenied = cause.Code is ErrorCode.TopicAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed;
            var advice = isDenied ? " Grant DescribeConfigs on the topic." : "";
            var names = string.Join(", ", Safe.Select(rule => rule.Name));
            return known.Append($"The settings {names} of the topic '{topic}' cannot be checked ({cause.Reason}).{advice}");
        }
    }

    /// <returns>The reason why the topic was not created, or null; and whether some settings were left to the broker's defaults.</returns>
    /// <exception cref="CreateTopicsException">Another process created the topic first. The next attempt checks it.</exception>
    private async Task<(string? Refusal, bool UsesDefaults)> CreateAsync(string topic, int copies)
    {
        for (var attempt = 0; ; attempt++)
        {
            var settings = Safe.Where(rule => rule.Name != InSync || copies == Copies).ExceptBy(Omissions[attempt], rule => rule.Name)
                .ToDictionary(rule => rule.Name, rule => rule.Value);
            try
            {
                await _kafka.Admin.CreateTopicsAsync(
                    [new() { Name = topic, NumPartitions = 1, ReplicationFactor = (short)copies, Configs = settings }], new() { RequestTimeout = Patience });
                return (null, attempt > 0);
            }
            catch (KafkaException error) when (KafkaConnection.CauseOf(error) is { Code: not ErrorCode.TopicAlreadyExists } cause)
            {
                if (IsTransient(cause.Code) && !_address.Has("unsafe"))
                {
                    throw;
                }

                if (cause.Code is not (ErrorCode.PolicyViolation or ErrorCode.InvalidConfig) || attempt == Omissions.Length - 1)
                {
                    return (cause.Reason, false);
                }
            }
        }
    }
}
