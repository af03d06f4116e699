using System.Globalization;

namespace Quorate.Core.StateMachine.Queues;

/// <summary>A command about one queue.</summary>
public abstract record QueueCommand(string Name) : Command
{
    private protected const int MaxItems = 1000;
    private protected const long MaxDelayMs = 30 * Footprint.DayMs;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Queues.Apply(this, context);

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) =>
        state.Queues.Get(Name) is { } queue ? Refusal(queue, context) : new QueueResult.NotFound();

    /// <summary>As <see cref="Command.Refusal"/>, where the queue exists: a single void receipt is enough.</summary>
    private protected virtual QueueResult? Refusal(MessageQueue queue, in ApplyContext context) => null;

    private protected IEnumerable<Claim> ClaimsOf(IReadOnlyList<Receipt> receipts) =>
        receipts.Select(receipt => new Claim("message", Name, receipt.Message.ToString(CultureInfo.InvariantCulture)));

    /// <summary>A receipt that is no longer current gets its usual result, also when another member has the message now.</summary>
    private protected Footprint Settles(Footprint footprint, IReadOnlyList<Receipt> receipts) => footprint
        .On(footprint.State.Queues, Name).Range(receipts.Count, 1, MaxItems, "receipts")
        .Each(footprint.State.Queues.Get(Name)?.Current(receipts) ?? [], 0, MaxItems, "receipts", message => footprint
            .Owns(ItemKind.Delivery, number: message.Id).Changes(ItemKind.Message, number: message.Id));
}

/// <summary>An operator's command about the messages of one state.</summary>
public abstract record QueueBulkCommand(string Name, int? Max) : QueueCommand(Name)
{
    /// <summary>Leaves out the messages that arrived after a preview. Null: none is left out.</summary>
    public MessageBound? AsOf { get; init; }

    internal abstract MessageState Source { get; }

    /// <summary>Null: the messages in their order.</summary>
    internal virtual IReadOnlyList<long>? Chosen => null;

    internal override void Declare(Footprint footprint)
    {
        var ids = Chosen;
        var count = footprint.State.Queues.Get(Name)?.CountOf(Source) ?? 0;
        footprint.Writes(footprint.State.Queues, Name)
            .Range(ids?.Count, 1, MaxItems, "ids").Range(Max, 1, MessageQueue.MaxMoved, "max");
        footprint.Work += StateSize.Item * Math.Min(count, ids?.Count ?? Max ?? MessageQueue.MaxMoved);
        if (ids is null)
        {
            footprint.Empties();
        }

        if (Source != MessageState.InFlight)
        {
            return;
        }

        if (ids is null)
        {
            footprint.Clears();
        }
        else
        {
            footprint.Each(ids, 1, MaxItems, "ids", id => footprint.Owns(ItemKind.Delivery, number: id));
        }
    }
}

/// <summary>Creates a queue, or changes how it behaves from now on.</summary>
public sealed record QueueConfigure(string Name, QueueSettings Settings) : QueueCommand(Name)
{
    internal override long Growth(ClusterState state, in ApplyContext context) =>
        state.Queues.Get(Name) is null ? StateSize.Of(Name) + state.Queues.Upkeep : 0;

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Queues, Name).Changes()
        .Require(Settings.MaxDeliveries > 0, "maxDeliveries").Range(Settings.VisibilityMs, 1, Footprint.DayMs, "visibilityMs")
        .Require(!(Settings.MaxLength < 1), "maxLength").Require(!(Settings.MaxBytes < 1), "maxBytes")
        .Range(Settings.DedupWindowMs, 0, 7 * Footprint.DayMs, "dedupWindowMs")
        .Range(Settings.Retries.DelayMs, 0, MaxDelayMs, "retryDelayMs")
        .Range(Settings.Retries.MaxDelayMs, 0, MaxDelayMs, "maxRetryDelayMs");
}

/// <summary>Pauses or resumes the deliveries of a queue.</summary>
public sealed record QueuePause(string Name, bool IsPaused) : QueueCommand(Name)
{
    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Queues, Name).Changes();
}

/// <summary>Deletes a queue with everything in it.</summary>
public sealed record QueueDelete(string Name) : QueueCommand(Name)
{
    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Queues, Name).Changes().Clears().Empties();
}

/// <summary>Adds messages, all of them or, when a full queue rejects, none.</summary>
public sealed record QueueEnqueue(string Name, IReadOnlyList<NewMessage> Messages) : QueueCommand(Name)
{
    private const int MaxHeaders = 32;
    private const int MaxHeaderLength = 4096;

    internal override IEnumerable<Claim> Claims => [new("queue", Name)];

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Queues.Get(Name)?.Growth(Messages, context) ?? 0;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) =>
        state.Queues.Get(Name)?.RefuseDedupIds(Messages, context) ?? base.Apply(state, context);

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) =>
        state.Queues.Get(Name)?.RefuseDedupIds(Messages, context) ?? base.Refusal(state, context);

    private protected override QueueResult? Refusal(MessageQueue queue, in ApplyContext context) => queue.Refuse(Messages, context);

    internal override void CountWork(WorkMeter meter) => meter.DeliveriesOf(Name)?.Enqueue(Messages);

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Queues, Name).Appends()
        .Each(Messages, 1, MaxItems, "messages", message => (message.DedupId is { } id ? footprint.Stores(ItemKind.Part, id) : footprint)
            .Text(message.DedupId, Footprint.MaxNameBytes, "dedupId").Json(message.Body, "body").Range(message.DelayMs, 0, MaxDelayMs, "delayMs")
            .Each(message.Headers, 0, MaxHeaders, "headers", header => footprint.Text(header.Key + header.Value, 2 * MaxHeaderLength, "headers"))
            .Require(message.Headers.DistinctBy(header => header.Key).Count() == message.Headers.Count, "headers"));

    internal override IEnumerable<StateItem> Created(CommandResult result) => result is QueueResult.Enqueued enqueued
        ? enqueued.Messages.Where(each => !each.Duplicate).Select(each => new StateItem(QueueTable.AreaName, Name, ItemKind.Message, Number: each.Id))
        : [];
}

/// <summary>Takes messages: the highest priority first, first in first out within one.</summary>
/// <param name="Max">Most messages wanted. Fewer come when their bodies are large (<see cref="MessageQueue.MaxDeliveredBytes"/>).</param>
/// <param name="VisibilityMs">How long they are invisible to others; null: as the queue is configured.</param>
/// <param name="WaitMs">How long to wait for the first message; 0: not at all. Within a batch nobody waits.</param>
public sealed record QueueDequeue(string Name, string Consumer, int Max, long? VisibilityMs, long WaitMs) : QueueCommand(Name), IWaitingCommand
{
    public override string? Caller => Consumer;

    internal override bool CanBeWithdrawn => true;

    internal override bool HasLongAnswer => true;

    internal override Command WithoutWaiting => this with { WaitMs = 0 };

    (LeaseTime Until, CommandResult Refusal)? IWaitingCommand.Waiting(ClusterState state, long ticket) => state.Queues.Get(Name)?.WaitOf(ticket);

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) =>
        answer is QueueResult.Delivered { Messages.Count: > 0 } delivered ? state.Queues.AsOfNow(Name, delivered) : answer;

    internal override IEnumerable<Command> Undo(CommandResult result) =>
        result is QueueResult.Waiting waiting ? [new QueueCancelWait(Name, waiting.Ticket)] : QueueGiveBack.Of(Name, result);

    internal override void CountWork(WorkMeter meter) => meter.DeliveriesOf(Name)?.Dequeue(Max);

    internal override void Declare(Footprint footprint) => footprint
        .Writes(footprint.State.Queues, Name).Stores(ItemKind.Consumer, Consumer).Stores(ItemKind.Wait, number: footprint.Index).Waits(WaitMs)
        .Name(Consumer, "consumer", Footprint.MaxLabelLength).Range(Max, 1, MaxItems, "max").Range(VisibilityMs, 1, Footprint.DayMs, "visibilityMs");

    internal override IEnumerable<StateItem> Created(CommandResult result) => result is QueueResult.Delivered delivered
        ? delivered.Messages.Select(message => new StateItem(QueueTable.AreaName, Name, ItemKind.Delivery, Number: message.Id))
        : [];
}

/// <summary>Withdraws a waiting request, because its caller went away.</summary>
public sealed record QueueCancelWait(string Name, long Ticket) : QueueCommand(Name)
{
    internal override bool EndsWaiting => true;

    internal override IEnumerable<Command> Undo(CommandResult result) => QueueGiveBack.Of(Name, result);
}

/// <summary>Says that messages are done with; they are gone.</summary>
public sealed record QueueAck(string Name, IReadOnlyList<Receipt> Receipts) : QueueCommand(Name)
{
    internal override IEnumerable<Claim> Claims => ClaimsOf(Receipts);

    private protected override QueueResult? Refusal(MessageQueue queue, in ApplyContext context) => queue.Refuse(Receipts, context);

    internal override void Declare(Footprint footprint) => Settles(footprint, Receipts);
}

/// <summary>Gives messages back.</summary>
/// <param name="DelayMs">0: to their old places at once; else they come back at the end after this long.</param>
public sealed record QueueNack(string Name, IReadOnlyList<Receipt> Receipts, long DelayMs) : QueueCommand(Name)
{
    internal override IEnumerable<Claim> Claims => ClaimsOf(Receipts).Prepend(new Claim("queue", Name));

    private protected override QueueResult? Refusal(MessageQueue queue, in ApplyContext context) => queue.Refuse(Receipts, context);

    internal override void CountWork(WorkMeter meter) => meter.DeliveriesOf(Name)?.Nack(Receipts);

    internal override void Declare(Footprint footprint) => Settles(footprint, Receipts).Range(DelayMs, 0, MaxDelayMs, "delayMs");
}

/// <summary>Reports failed deliveries. The messages keep the error.</summary>
/// <param name="DelayMs">As in <see cref="QueueNack"/>; null for the queue's retry delay.</param>
/// <param name="IsPermanent">Whether the messages become dead letters regardless of their deliveries.</param>
public sealed record QueueFail(string Name, IReadOnlyList<Receipt> Receipts, string Error, long? DelayMs, bool IsPermanent)
    : QueueCommand(Name)
{
    /// <summary>In Unicode characters.</summary>
    public const int MaxErrorLength = 1000;

    internal override IEnumerable<Claim> Claims => ClaimsOf(Receipts).Prepend(new Claim("queue", Name));

    private protected override QueueResult? Refusal(MessageQueue queue, in ApplyContext context) =>
        queue.Refuse(Receipts, context);

    internal override void Declare(Footprint footprint) => Settles(footprint, Receipts)
        .Text(Error, 4 * MaxErrorLength, "error").Range(DelayMs, 0, MaxDelayMs, "delayMs");
}

/// <summary>Takes back a delivery that its consumer was never told of: the messages go to their old places, and it does not count.</summary>
public sealed record QueueGiveBack(string Name, IReadOnlyList<Receipt> Receipts) : QueueCommand(Name)
{
    /// <summary>What takes back a delivery; nothing where there was none.</summary>
    internal static IEnumerable<Command> Of(string name, CommandResult result) => result is QueueResult.Delivered { Messages: { Count: > 0 } messages }
        ? [new QueueGiveBack(name, [.. messages.Select(message => message.Receipt)])]
        : [];

    internal override void Declare(Footprint footprint) => Settles(footprint, Receipts);
}

/// <param name="VisibilityMs">The new timeout from now; null: as the queue is configured.</param>
public sealed record QueueExtend(string Name, IReadOnlyList<Receipt> Receipts, long? VisibilityMs) : QueueCommand(Name)
{
    public override bool IsRenewal => true;

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) =>
        answer is not QueueResult.Extended { Count: > 0 } || state.Queues.Get(Name)?.Current(Receipts) is { Count: > 0 } ? answer : new QueueResult.Settled(0, Receipts);

    internal override void Declare(Footprint footprint) => Settles(footprint, Receipts).Range(VisibilityMs, 1, Footprint.DayMs, "visibilityMs");
}

/// <summary>Removes messages for good: the next to be delivered, or the oldest, first.</summary>
/// <param name="Max">At most <see cref="MessageQueue.MaxMoved"/>; null: all, however many.</param>
public sealed record QueuePurge(string Name, MessageState State, int? Max) : QueueBulkCommand(Name, Max)
{
    internal override MessageState Source => State;
}

/// <summary>Makes dead messages ready again, with no deliveries counted, at the end of their priorities.</summary>
/// <param name="Ids">Which; null: the oldest.</param>
/// <param name="Max">At most, and never more than <see cref="MessageQueue.MaxMoved"/> in one command.</param>
public sealed record QueueRedrive(string Name, IReadOnlyList<long>? Ids, int? Max) : QueueBulkCommand(Name, Max)
{
    internal override MessageState Source => MessageState.Dead;

    internal override IReadOnlyList<long>? Chosen => Ids;
}

/// <summary>Makes delayed or in-flight messages ready now. A consumer that has one loses it: its receipt is void.</summary>
/// <param name="From"><see cref="MessageState.Delayed"/> or <see cref="MessageState.InFlight"/>.</param>
/// <param name="Ids">Which; null: the oldest.</param>
/// <param name="Max">As in <see cref="QueueRedrive"/>.</param>
public sealed record QueueRequeue(string Name, MessageState From, IReadOnlyList<long>? Ids, int? Max)
    : QueueBulkCommand(Name, Max)
{
    internal override MessageState Source => From;

    internal override IReadOnlyList<long>? Chosen => Ids;
}
