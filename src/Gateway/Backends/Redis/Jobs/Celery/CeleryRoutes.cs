namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>How certain the queue of a failed task is. A more certain queue replaces the recorded one.</summary>
internal enum QueueEvidence
{
    None,

    /// <summary>It is the only queue of the worker or of the broker, or an unbound routing key.</summary>
    Inferred,
    Routed,
}

/// <summary>
/// Finds the queue of a task. Results and workers report only its routing key, and most events not even that.
/// </summary>
internal sealed class CeleryRoutes
{
    /// <summary>Lists the failed tasks whose queue is not recorded.</summary>
    public const string UnknownQueue = "(unknown)";

    public IReadOnlyList<CeleryBinding> Bindings { get; set; } = [];

    /// <summary>Whether a scan of the broker's keys has completed, so that no binding is missing.</summary>
    public bool IsComplete { get; set; }

    /// <param name="consumed">The queues of the task's worker; null if they are not known.</param>
    public (string Queue, QueueEvidence Evidence) QueueOf(string? routingKey, IReadOnlyList<string>? consumed)
    {
        if (routingKey is { Length: > 0 } && JobSite.IsUsable(routingKey))
        {
            return Route(routingKey, consumed);
        }

        if (consumed is [var only])
        {
            return (only, QueueEvidence.Inferred);
        }

        var bound = Bindings.Select(binding => binding.Queue).Distinct().Take(2).ToList();
        if (IsComplete && consumed is null && bound is [var sole])
        {
            return (sole, QueueEvidence.Inferred);
        }

        return (UnknownQueue, QueueEvidence.None);
    }

    private (string Queue, QueueEvidence Evidence) Route(string routingKey, IReadOnlyList<string>? consumed)
    {
        if (consumed?.Contains(routingKey) == true || Bindings.Any(binding => binding.Queue == routingKey))
        {
            return (routingKey, QueueEvidence.Routed);
        }

        var fitting = Bindings.Where(binding => binding.Fit(routingKey) > 0).Select(binding => binding.Queue);
        var candidates = fitting.Distinct().Where(queue => consumed?.Contains(queue) != false).ToList();
        return candidates switch
        {
            [] => (routingKey, QueueEvidence.Inferred),
            [var only] => (only, QueueEvidence.Routed),
            _ => (UnknownQueue, QueueEvidence.None),
        };
    }
}
