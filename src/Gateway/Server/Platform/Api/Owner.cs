using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Server.Platform.Api;

/// <summary>
/// Whoever makes something has it for himself: a session, the receipts of messages, an upload, an answer that is remembered. Somebody else who knows its id, or guesses it, may not use it, unless he manages
/// its area. The state keeps the account behind what callers name themselves: the consumer <c>worker-1</c> of the account <c>shop</c> is <c>worker-1@shop</c>.
/// </summary>
/// <param name="provider">Who vouches for the account, which has nothing to do with one here of the same name; null: it is one here.</param>
/// <param name="requireManage">Takes an area and a name in it, or null; throws when the account may not manage that.</param>
internal sealed class Owner(string account, string? provider, Action<string, string?> requireManage)
{
    public const char Mark = '@';

    /// <summary>What stands behind the names of what the account has.</summary>
    public string Suffix { get; } = Mark + (provider is null ? "" : Escape(provider) + "/") + Escape(account);

    /// <summary>What one has under an id.</summary>
    /// <param name="Holder">Who has it, as the state says; null: there is no such thing.</param>
    private readonly record struct Thing(string Area, string? Name, Func<ClusterState, string?> Holder);

    /// <summary>The owner of what a request makes; null where nobody signs in.</summary>
    public static Owner? Of(HttpContext context) => Admission.Of(context)?.Owner;

    /// <summary>The headers of a write, as this account means them.</summary>
    /// <exception cref="RefusedRequestException">The session is somebody else's.</exception>
    public async ValueTask<WriteHeaders> BindAsync(WriteOptions options, ClusterClient cluster, CancellationToken cancel)
    {
        if (options.Session is { } number)
        {
            await RequireAsync([Session(number.Session)], cluster, cancel);
        }

        return options.IdempotencyKey is not { } key ? new(options)
            : await UnownedReplies.HasAsync(cluster, key, key + Suffix, cancel) ? new(options) { RetriesUnowned = true }
            : new(options with { IdempotencyKey = key + Suffix });
    }

    /// <summary>A command as this account means it.</summary>
    /// <exception cref="RefusedRequestException">It uses what is somebody else's.</exception>
    public ValueTask<Command> BindAsync(Command command, ClusterClient cluster, CancellationToken cancel) =>
        ThingsOf(command) is [_, ..] things ? BindAsync(command, things, cluster, cancel) : new(Bind(command));

    /// <exception cref="RefusedRequestException">The session is somebody else's.</exception>
    public ValueTask RequireSessionAsync(long session, ClusterClient cluster, CancellationToken cancel) => RequireAsync([Session(session)], cluster, cancel);

    /// <summary>For a request that continues an upload. Any account that may write the blob can replace one.</summary>
    /// <exception cref="RefusedRequestException">The upload belongs to another account.</exception>
    public ValueTask RequireUploadAsync(string id, ClusterClient cluster, CancellationToken cancel) =>
        RequireAsync([Upload(id)], cluster, cancel);

    private static string Escape(string name) => name.Replace("%", "%25", StringComparison.Ordinal).Replace("@", "%40", StringComparison.Ordinal).Replace("/", "%2F", StringComparison.Ordinal);

    private async ValueTask<Command> BindAsync(Command command, Thing[] things, ClusterClient cluster, CancellationToken cancel)
    {
        await RequireAsync(things, cluster, cancel);
        return Bind(command);
    }

    private Command Bind(Command command) => command switch
    {
        SessionOpen open => open with { Name = open.Name + Suffix },
        QueueDequeue dequeue => dequeue with { Consumer = dequeue.Consumer + Suffix },
        TaskTake take => take with { Worker = take.Worker + Suffix },
        Batch batch => new Batch([.. batch.Commands.Select(Bind)]),
        _ => command,
    };

    private static Thing Session(long id) => new(AccessAreas.Sessions, null, state => state.Sessions.Get(id) is { } session ? session.Name ?? "" : null);

    private static Thing[] Messages(string queue, IEnumerable<Receipt> receipts) =>
        [.. receipts.Select(receipt => new Thing(AccessAreas.Queues, queue, state => state.Queues.Get(queue)?.Current([receipt]) is [var message] ? message.Consumer : null))];

    private static Thing TaskOf(TaskReport report) => new(AccessAreas.Workflows, report.Queue, state => state.Workflows.WorkerOf(report.Queue, report.Token));

    private static Thing Upload(string id) => new(AccessAreas.Blobs, id, state => state.Blobs.GetUpload(id) is { } upload ? upload.Owner ?? "" : null);

    private static Thing[] ThingsOf(Command command) => command switch
    {
        ConditionalChange conditional => ThingsOf(conditional.Change),
        ISessionBound { Session: { } session } => [Session(session)],
        KvPutInSession put => [Session(put.Session)],
        SessionKeepAlive keepAlive => [Session(keepAlive.Session)],
        SessionClose close => [Session(close.Session)],
        QueueAck ack => Messages(ack.Name, ack.Receipts),
        QueueNack nack => Messages(nack.Name, nack.Receipts),
        QueueFail fail => Messages(fail.Name, fail.Receipts),
        QueueGiveBack back => Messages(back.Name, back.Receipts),
        QueueExtend extend => Messages(extend.Name, extend.Receipts),
        TaskReport report => [TaskOf(report)],
        BlobUploadAbort abort => [Upload(abort.Id)],
        Batch batch => [.. batch.Commands.SelectMany(ThingsOf)],
        Transaction transaction => [.. transaction.Then.Concat(transaction.Else).SelectMany(ThingsOf)],
        _ => [],
    };

    private async ValueTask RequireAsync(Thing[] things, ClusterClient cluster, CancellationToken cancel)
    {
        var holders = cluster.Peek(HoldersOf);
        if (holders.Contains(null))
        {
            // Another gateway may have given it out a moment ago. What does not exist is nobody's, and the command says so.
            holders = await cluster.ReadAsync(HoldersOf, cancel);
        }

        for (var i = 0; i < holders.Length; i++)
        {
            if (holders[i] is { } holder && holder.LastIndexOf(Mark) is >= 0 and var mark && !holder.AsSpan(mark).SequenceEqual(Suffix))
            {
                requireManage(things[i].Area, things[i].Name);
            }
        }

        string?[] HoldersOf(ClusterState state) => [.. things.Select(thing => thing.Holder(state))];
    }
}
