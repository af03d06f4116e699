using System.Runtime.CompilerServices;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Writes records to a topic of an attached system. Check <see cref="ProduceResponse.Failed"/>: each record succeeds or fails by itself.</summary>
    /// <param name="idempotencyKey">A later call with the same key and records sends only the records that were certainly not written.</param>
    /// <exception cref="QuorateException">
    /// <c>action_not_allowed</c> without <c>allow=produce</c>; <c>not_found</c> if the topic does not exist;
    /// <c>invalid_argument</c> if a record does not fit the topic's schema.
    /// </exception>
    public Task<ProduceResponse> ProduceRecordsAsync(
        string system, string topic, IReadOnlyList<NewRecord> records, string? idempotencyKey = null, string? reason = null,
        CancellationToken cancellation = default) =>
        ProduceBatchAsync(system, topic, new(records), idempotencyKey, reason, cancellation);

    /// <summary>
    /// As <see cref="ProduceRecordsAsync"/>. For a raw write, set <see cref="ProduceRequest.Strict"/> to false.
    /// </summary>
    public Task<ProduceResponse> ProduceBatchAsync(
        string system, string topic, ProduceRequest batch, string? idempotencyKey = null, string? reason = null,
        CancellationToken cancellation = default)
    {
        var request = Request(HttpMethod.Post, Routes.OfSystem(system, "records", topic), batch, reason);
        if (idempotencyKey is not null)
        {
            request.Headers.Add(Headers.IdempotencyKey, idempotencyKey);
        }

        return SendAsync<ProduceResponse>(request, cancellation);
    }

    /// <summary>Lists the subjects that are named after a Kafka topic in its system's Schema Registry.</summary>
    public Task<TopicSubjects> ListTopicSubjectsAsync(
        string system, string topic, CancellationToken cancellation = default) =>
        GetAsync<TopicSubjects>(Routes.OfSystem(system, "topics", topic, "subjects"), cancellation);

    /// <summary>Reads a version of one of a topic's subjects, with an example of its data.</summary>
    /// <param name="version">Default: the latest.</param>
    /// <param name="message">The Protobuf message of the example. Default: the first.</param>
    public Task<SubjectVersion> GetTopicSubjectAsync(
        string system, string topic, string subject, int? version = null, string? message = null,
        CancellationToken cancellation = default)
    {
        var path = Routes.OfSystem(system, "topics", topic, "subjects", subject);
        return GetAsync<SubjectVersion>(
            WithQuery(path, ("version", Text(version)), ("message", message)), cancellation);
    }

    /// <summary>Returns the next batch for a consumer group. It is delivered again unless <see cref="AckRecordsAsync"/> is called in time.</summary>
    /// <exception cref="QuorateException"><c>action_refused</c> if the group has other members.</exception>
    public Task<ConsumedRecords> ConsumeRecordsAsync(string system, string topic, ConsumeRecordsRequest request, CancellationToken cancellation = default) =>
        PostAsync<ConsumedRecords>(Routes.OfSystem(system, "records", topic, "consume"), request, cancellation);

    /// <summary>Commits the group's offsets after a batch.</summary>
    /// <exception cref="QuorateException"><c>stale_receipt</c> if the batch has expired, or the offsets have changed.</exception>
    public Task<AckRecordsResponse> AckRecordsAsync(string system, string topic, string receipt, CancellationToken cancellation = default) =>
        PostAsync<AckRecordsResponse>(Routes.OfSystem(system, "records", topic, "ack"), new AckRecordsRequest(receipt), cancellation);

    /// <summary>Streams the records of a topic without committing offsets. After an outage, it resumes at the last position.</summary>
    /// <remarks>With <see cref="TailOptions.Until"/> or <see cref="TailOptions.To"/>, it ends after <see cref="TailProgress.IsComplete"/>.</remarks>
    public async IAsyncEnumerable<TailMessage> TailRecordsAsync(
        string system, string topic, TailOptions? options = null, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        var (earlier, total) = (default(TailProgress), default(TailProgress));
        var messages = ReadEventsAsync<TailMessage, TailOptions>(
            options ?? new(),
            (start, message) => start with
            {
                Position = message.Cursor ?? message.Position,
                From = null,
                Newest = null,
                Until = message.Progress.Until,
                To = null,
            },
            start => WithQuery(
                Routes.OfSystem(system, "records", topic, "tail"), ("position", start.Position), ("from", start.From?.ToString("O")), ("key", start.Key),
                ("header", start.Header), ("field", start.Field), ("text", start.Text), ("partition", Text(start.Partition)),
                ("newest", Text(start.Newest)), ("until", start.Until), ("to", start.To?.ToString("O")), ("encoding", start.Encoding),
                ("keyType", start.KeyType), ("valueType", start.ValueType), ("value", start.Value)),
            cancellation);
        await foreach (var message in messages)
        {
            // The gateway counts from zero after each reconnection.
            earlier = message.Progress.Scanned == 0 ? total : earlier;
            total = earlier is null ? message.Progress : message.Progress with
            {
                Scanned = earlier.Scanned + message.Progress.Scanned,
                Undecoded = earlier.Undecoded + message.Progress.Undecoded,
                UndecodedReason = message.Progress.UndecodedReason ?? earlier.UndecodedReason,
                Unreached = message.Progress.Unreached ?? earlier.Unreached,
            };
            yield return message with { Progress = total };
            if (total.IsComplete)
            {
                yield break;
            }
        }
    }

    /// <summary>Reads one page of a topic, stream or list, with the filters of a tail. It does not need <c>allow=tail</c>.</summary>
    /// <param name="position"><see cref="SystemEntries.Next"/> of the previous page. Default: the newest messages, or with a filter the oldest.</param>
    /// <param name="encoding">With <c>text</c> or <c>base64</c>, values of up to 16 KiB keep their exact bytes.</param>
    public Task<SystemEntries> SearchSystemMessagesAsync(
        string system, string topic, string? position = null, DateTimeOffset? from = null, string? key = null, string? header = null, string? field = null,
        string? text = null, string? encoding = null, int? limit = null, CancellationToken cancellation = default) =>
        ReadMessagesAsync(system, topic, new(position, from, key, header, field, text, Encoding: encoding), limit, cancellation);

    /// <param name="options">A page has no partition, and no end other than its limit.</param>
    internal Task<SystemEntries> ReadMessagesAsync(
        string system, string topic, TailOptions options, int? limit, CancellationToken cancellation) => GetAsync<SystemEntries>(
            WithQuery(
                Routes.OfSystem(system, "messages", topic), ("position", options.Position), ("from", options.From?.ToString("O")),
                ("key", options.Key), ("header", options.Header), ("field", options.Field), ("text", options.Text),
                ("encoding", options.Encoding), ("limit", Text(limit)), ("keyType", options.KeyType),
                ("valueType", options.ValueType), ("value", options.Value)),
            cancellation);
}
