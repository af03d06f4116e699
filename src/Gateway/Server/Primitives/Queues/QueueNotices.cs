using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Queues;

/// <summary>The timeline entries about queues.</summary>
internal static class QueueNotices
{
    public static Notice? Tell(StateEvent item) => item switch
    {
        StateEvent.QueueDeadLetters dead => new(
            "system.queue.dead",
            Notice.Warning,
            dead.Name,
            CodedMessage.Of("queue.first_dead_letter", ("queue", dead.Name), ("message", dead.Message), ("deliveries", dead.Deliveries)),
            dead.Consumer),
        StateEvent.QueuePurged purged => new(
            "system.queue.purged",
            Notice.Warning,
            purged.Name,
            CodedMessage.Of(
                "queue.purged", ("queue", purged.Name), ("count", purged.Count), ("state", QueueViews.Of(purged.State)), ("reason", purged.Reason))),
        _ => null,
    };
}
