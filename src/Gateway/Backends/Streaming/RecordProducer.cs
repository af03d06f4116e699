using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.SchemaRegistry;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>Writes the records of one request. It validates all of them before it sends any.</summary>
internal static class RecordProducer
{
    public const int MaxRecords = 1000;

    private static readonly TimeSpan MetadataWait = TimeSpan.FromSeconds(2);

    public static async Task<ProduceResponse> ProduceAsync(SystemTopics topics, string system, string topic, ProduceRequest request, HttpContext context)
    {
        if (request.Records is { Count: > MaxRecords })
        {
            var detail = $"'records' can have at most {MaxRecords} items, but has {request.Records.Count}.";
            throw new RefusedRequestException(new ProblemResult(ApiProblems.PayloadTooLarge, detail) { Field = "records" });
        }

        RawRecord[] records = request.Records is { Count: > 0 }
            ? [.. request.Records.Select((record, i) => RecordFormat.Parse(record, $"records[{i}]"))]
            : throw new InvalidArgumentException("records", "'records' must have at least one item.");
        foreach (var (i, record) in records.Index())
        {
            (topics.Log as IEntryLog)?.RequireStorable(record, $"records[{i}]");
        }

        using var share = topics.RequestShares.Take(context.Rights());
        using var admitted = await SystemTopics.AdmitAsync(topics.Requests, "requests", context.RequestAborted);
        var layout = await topics.LayoutAsync(topic);
        foreach (var (i, record) in records.Index().Where(each => each.Item.Partition >= layout.Partitions.Length))
        {
            // The partition may have been added a moment ago.
            layout = await topics.RefreshAsync(topic) ?? layout;
            RequirePartitions(layout, $"records[{i}].partition", [record.Partition]);
        }

        object?[] identity = [system, topic, records];
        var schemas = new SchemaBatch(topics.Subjects, topic);
        if (request.Records.Any(record => (record.Schema ?? record.KeySchema) is not null))
        {
            // A retry is the same request even if its subject has a new latest version, and so other bytes.
            identity = [.. identity, request.Records.Select(record => new[] { record.Schema, record.KeySchema })];
            records = await EncodeAsync(schemas, request.Records, records);
        }

        var isStrict = request.Strict != false;
        var check = new RecordCheck(topics.Lookups, topic, isStrict);
        foreach (var (i, record) in records.Index())
        {
            await check.AddSentAsync(record, $"records[{i}].", request.Records[i]);
        }

        // A rejected batch does not use up its idempotency key.
        if (isStrict && check.Findings.HasFaults)
        {
            check.Findings.RequireNone();
        }

        var results = await IdempotentWrite.RunAsync<ProduceResult[]>(
            context, identity, SendAsync, all => !all.Any(IsUnwritten));
        var failed = results.Count(result => result.Error is not null);
        if (failed == results.Length && topics.Log is not IEntryLog)
        {
            await RequireTopicAsync(topics, topic);
        }

        var findings = check.Findings.Sentences();
        return new(results, failed) { Warning = findings is [] ? null : string.Join(' ', findings) };

        async Task<ProduceResult[]> SendAsync(ProduceResult[]? earlier)
        {
            // The retry of a batch that has passed the check gets its results, even if the registry is now down.
            if (isStrict && earlier is null)
            {
                check.Findings.RequireNone();
            }

            var all = earlier ?? new ProduceResult[records.Length];
            var open = Enumerable.Range(0, all.Length).Where(i => IsUnwritten(all[i])).ToList();
            try
            {
                foreach (var (i, result) in open.Zip(await topics.Log.ProduceAsync(topic, [.. open.Select(i => records[i])])))
                {
                    all[i] = result;
                }
            }
            catch (Exception error) when (error is SystemFailure or OperationCanceledException)
            {
                open.ForEach(i => all[i] = new(Position: null, error.Message, MayBeWritten: true));
            }

            return all;
        }
    }

    /// <exception cref="InvalidArgumentException">The topic lacks one of the partitions.</exception>
    public static void RequirePartitions(TopicLayout layout, string field, IEnumerable<int> partitions)
    {
        if (partitions.Except(layout.Partitions).ToList() is [var unknown, ..])
        {
            throw new InvalidArgumentException(field, $"'{field}' names partition {unknown}, but the topic has partitions 0 to {layout.Partitions.Max()}.");
        }
    }

    /// <summary>The shared layout can be older than the deletion of its topic.</summary>
    private static async Task RequireTopicAsync(SystemTopics topics, string topic)
    {
        try
        {
            _ = await topics.Log.DescribeAsync(topic).WaitAsync(MetadataWait, RealTime.Clock)
                ?? throw SystemTopics.Missing(topic);
        }
        catch (Exception error) when (error is SystemFailure or TimeoutException or OperationCanceledException)
        {
            // The results already report that the system is unavailable.
        }
    }

    private static async Task<RawRecord[]> EncodeAsync(
        SchemaBatch schemas, IReadOnlyList<NewRecord> given, RawRecord[] plain)
    {
        var encoded = new RawRecord[plain.Length];
        for (var i = 0; i < encoded.Length; i++)
        {
            encoded[i] = await schemas.EncodeAsync(given[i], plain[i], $"records[{i}]");
        }

        return encoded;
    }

    private static bool IsUnwritten(ProduceResult? result) => result is null or { Error: not null, MayBeWritten: false };
}
