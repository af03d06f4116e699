namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <param name="search">Text that occurs in the name, or in the names of those who take part.</param>
    /// <param name="sort">A figure, as <c>ready</c>, or <c>-ready</c> from the highest down; null: by name.</param>
    public Task<Page<QueueView>> ListQueuesAsync(
        string? prefix = null, int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null, CancellationToken cancellation = default) =>
        ListAsync<QueueView>(Routes.Queues, prefix, limit, cursor, cancellation, search, sort, offset);

    /// <exception cref="QuorateException"><c>queue_not_found</c>.</exception>
    public Task<QueueView> GetQueueAsync(string name, CancellationToken cancellation = default) =>
        GetAsync<QueueView>(Routes.Queue(name), cancellation);

    /// <summary>The last five minutes, second by second.</summary>
    public Task<QueueHistory> GetQueueHistoryAsync(string name, CancellationToken cancellation = default) =>
        GetAsync<QueueHistory>($"{Routes.Queue(name)}/history", cancellation);

    /// <summary>Creates a queue, or changes the settings that are not null. See <see cref="Replacing"/>.</summary>
    public Task<PutQueueResponse> PutQueueAsync(
        string name, QueueConfiguration configuration, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<PutQueueResponse>(PutSettings(Routes.Queue(name), configuration, reason), cancellation);

    public Task<DeleteQueueResponse> DeleteQueueAsync(string name, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeleteQueueResponse>(Request(HttpMethod.Delete, Routes.Queue(name), reason: reason), cancellation);

    /// <exception cref="QuorateException"><c>queue_full</c> when the queue rejects what does not fit; nothing was enqueued.</exception>
    public Task<EnqueueResponse> EnqueueAsync(
        string name, IReadOnlyList<NewQueueMessage> messages, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<EnqueueResponse>(Request(HttpMethod.Post, $"{Routes.Queue(name)}/messages", new EnqueueRequest([.. messages.Select(WorkSpans.Traced)]), reason), cancellation);

    /// <param name="state">One of <see cref="MessageStates"/>.</param>
    public Task<Page<QueueMessageView>> BrowseQueueAsync(
        string name, string state, int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        GetAsync<Page<QueueMessageView>>(
            WithQuery($"{Routes.Queue(name)}/messages", ("state", state), ("limit", Text(limit)), ("cursor", cursor)), cancellation);

    /// <summary>The dead letters, grouped by their errors.</summary>
    public Task<DeadLetterErrors> GetDeadLetterErrorsAsync(string name, CancellationToken cancellation = default) =>
        GetAsync<DeadLetterErrors>($"{Routes.Queue(name)}/errors", cancellation);

    /// <param name="errorGroup">A <see cref="DeadLetterGroup.Id"/>.</param>
    public Task<Page<QueueMessageView>> BrowseDeadLettersAsync(
        string name, string errorGroup, int? limit = null, string? cursor = null, CancellationToken cancellation = default)
    {
        var route = WithQuery($"{Routes.Queue(name)}/messages", ("state", MessageStates.Dead), ("errorGroup", errorGroup));
        return ListAsync<QueueMessageView>(route, null, limit, cursor, cancellation);
    }

    /// <summary>Pauses deliveries. Producers can still enqueue, and consumers can settle what they hold.</summary>
    public Task<PauseQueueResponse> PauseQueueAsync(string name, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<PauseQueueResponse>(Request(HttpMethod.Post, $"{Routes.Queue(name)}/pause", reason: reason), cancellation);

    public Task<PauseQueueResponse> ResumeQueueAsync(string name, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<PauseQueueResponse>(Request(HttpMethod.Post, $"{Routes.Queue(name)}/resume", reason: reason), cancellation);

    /// <summary>A message with its whole body; it is not consumed.</summary>
    /// <param name="state">One of <see cref="MessageStates"/>.</param>
    /// <exception cref="QuorateException"><c>not_found</c>.</exception>
    public Task<QueueMessageView> GetMessageAsync(string name, long message, string state, CancellationToken cancellation = default) =>
        GetAsync<QueueMessageView>(WithQuery($"{Routes.Queue(name)}/messages/{Text(message)}", ("state", state)), cancellation);

    /// <summary>Takes messages, waiting for the first at most <see cref="DequeueRequest.WaitMs"/>.</summary>
    public Task<DequeueResponse> DequeueAsync(string name, DequeueRequest request, CancellationToken cancellation = default) =>
        PostAsync<DequeueResponse>($"{Routes.Queue(name)}/dequeue", request, cancellation);

    /// <exception cref="QuorateException"><c>stale_receipt</c> when every receipt was void.</exception>
    public Task<SettleResponse> AckAsync(string name, IReadOnlyList<string> receipts, CancellationToken cancellation = default) =>
        PostAsync<SettleResponse>($"{Routes.Queue(name)}/ack", new AckRequest(receipts), cancellation);

    /// <exception cref="QuorateException"><c>stale_receipt</c> when every receipt was void.</exception>
    public Task<SettleResponse> NackAsync(string name, NackRequest request, CancellationToken cancellation = default) =>
        PostAsync<SettleResponse>($"{Routes.Queue(name)}/nack", request, cancellation);

    /// <exception cref="QuorateException"><c>stale_receipt</c> when every receipt was void.</exception>
    public Task<ExtendResponse> ExtendAsync(string name, ExtendRequest request, CancellationToken cancellation = default) =>
        PostAsync<ExtendResponse>($"{Routes.Queue(name)}/extend", request, cancellation);

    /// <summary>Removes messages for good.</summary>
    public Task<PurgeResponse> PurgeQueueAsync(string name, PurgeRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<PurgeResponse>(Request(HttpMethod.Post, $"{Routes.Queue(name)}/purge", request, reason), cancellation);

    /// <summary>Makes dead messages ready again.</summary>
    public Task<MoveResponse> RedriveQueueAsync(string name, RedriveRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<MoveResponse>(Request(HttpMethod.Post, $"{Routes.Queue(name)}/redrive", request, reason), cancellation);

    /// <summary>Makes delayed or in-flight messages ready now.</summary>
    public Task<MoveResponse> RequeueAsync(string name, RequeueRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<MoveResponse>(Request(HttpMethod.Post, $"{Routes.Queue(name)}/requeue", request, reason), cancellation);

    /// <summary>Counts the messages of a purge. Pass the response's <c>AsOf</c> to purge only those.</summary>
    public Task<PurgeResponse> PreviewPurgeAsync(
        string name, PurgeRequest request, CancellationToken cancellation = default) =>
        PostAsync<PurgeResponse>($"{Routes.Queue(name)}/purge?dryRun=true", request, cancellation);

    /// <summary>Counts the messages of a redrive. Pass the response's <c>AsOf</c> to redrive only those.</summary>
    public Task<MoveResponse> PreviewRedriveAsync(
        string name, RedriveRequest request, CancellationToken cancellation = default) =>
        PostAsync<MoveResponse>($"{Routes.Queue(name)}/redrive?dryRun=true", request, cancellation);

    /// <summary>Counts the messages of a requeue. Pass the response's <c>AsOf</c> to requeue only those.</summary>
    public Task<MoveResponse> PreviewRequeueAsync(
        string name, RequeueRequest request, CancellationToken cancellation = default) =>
        PostAsync<MoveResponse>($"{Routes.Queue(name)}/requeue?dryRun=true", request, cancellation);
}
