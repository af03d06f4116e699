using System.Collections.Immutable;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>An action that has changed an attached system.</summary>
/// <param name="Actor">Null without authentication.</param>
internal sealed record AppliedAction(
    DateTimeOffset At, string? Actor, string? Reason, string System, ActionInfo Action, string Target, string? Group, string? Topic)
{
    /// <summary>The state of the selected jobs; null if the request names none.</summary>
    public string? JobState { get; init; }

    /// <summary>What it changed, with a plural noun; null if that is not counted.</summary>
    public (long Count, string Unit)? Amount { get; init; }
}

/// <summary>The latest actions of this gateway, for incidents. The audit log does not say what an action has changed.</summary>
internal sealed class AppliedActions
{
    private const int MaxKept = 100;

    private ImmutableList<AppliedAction> _recent = [];

    public IReadOnlyList<AppliedAction> Recent => _recent;

    /// <summary>Notes an applied plan, unless it changed nothing. An action on jobs is noted when it ends.</summary>
    public void Note(AppliedAction action, Plan plan)
    {
        if (plan.Follow is { } follow)
        {
            AddJobs(follow(() => AddJobs(follow(() => { }))));
            return;
        }

        var changed = plan.Changes.Count(change => change.Before != change.After);
        var unit = action.Action.About switch
        {
            ActionObject.PendingEntries => "entries",
            ActionObject.ConsumerGroup when plan.Changes.Count > 1 => "partitions",
            _ => null,
        };

        // A preview abbreviates the value of a key, so two different values can look equal.
        if (changed > 0 || action.Action.About == ActionObject.Key)
        {
            Add(action with { Amount = unit is null ? null : (changed, unit) });
        }

        void AddJobs(JobOperation operation)
        {
            if (operation is { EndedAt: not null, Changed: > 0 })
            {
                Add(action with { Amount = (operation.Changed, "jobs") });
            }
        }
    }

    private void Add(AppliedAction action) =>
        ImmutableInterlocked.Update(ref _recent, all => (all.Count == MaxKept ? all.RemoveAt(0) : all).Add(action));
}
