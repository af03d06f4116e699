namespace Quorate.Dashboard.Model;

/// <summary>A period in which a client held a lock, or waited for it.</summary>
/// <param name="To">Null while it lasts.</param>
internal sealed record LockSpan(string Owner, bool IsHold, DateTimeOffset From, DateTimeOffset? To)
{
    /// <summary>The present holds and waits, and then those whose start and end the history has, newest first.</summary>
    public static List<LockSpan> Of(LockView view, LockHistoryView? history)
    {
        List<LockSpan> ended = [];
        Dictionary<string, LockSpan> open = [];
        var steps = history?.Name == view.Name ? history.Transitions.OrderBy(step => step.Index).ToList() : [];
        foreach (var step in steps.Where(IsChange))
        {
            if (open.Remove(step.Owner!, out var span))
            {
                ended.Insert(0, span with { To = step.At });
            }

            if (step.What is LockTransitions.Granted or LockTransitions.Waiting)
            {
                open[step.Owner!] = new(step.Owner!, step.What == LockTransitions.Granted, step.At, null);
            }
        }

        var holds = view.Holders.Select(holder => new LockSpan(holder.Owner, true, holder.AcquiredAt, null));
        var waits = view.Waiters.Select(waiter => new LockSpan(waiter.Owner, false, waiter.Since, null));
        return [.. holds, .. waits, .. ended];
    }

    private static bool IsChange(LockTransitionView step) => step.Owner is not null
        && step.What is not (LockTransitions.Renewed or LockTransitions.Refused or LockTransitions.StaleToken);
}
