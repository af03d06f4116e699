namespace Quorate.Server.Primitives.Queues;

/// <summary>The list of queues.</summary>
internal sealed class QueuesTable : ITable<QueueView>
{
    public static IReadOnlyDictionary<string, Func<QueueView, long?>> Figures { get; } = new Dictionary<string, Func<QueueView, long?>>
    {
        ["ready"] = queue => queue.Ready,
        ["delayed"] = queue => queue.Delayed,
        ["inFlight"] = queue => queue.InFlight,
        ["dead"] = queue => queue.Dead,
        ["bytes"] = queue => queue.Bytes,
        ["oldestEnqueuedAt"] = queue => queue.OldestEnqueuedAt?.ToUnixTimeMilliseconds(),
        ["enqueued"] = queue => PerHour(queue.Rates.Enqueued),
        ["acked"] = queue => PerHour(queue.Rates.Acked),
    };

    public static string NameOf(QueueView item) => item.Name;

    public static IEnumerable<string?> TextsOf(QueueView item) => [item.Name, .. item.Consumers.Select(consumer => consumer.Name)];

    private static long PerHour(double perSecond) => (long)(perSecond * 3600);
}
