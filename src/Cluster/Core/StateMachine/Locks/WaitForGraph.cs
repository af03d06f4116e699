namespace Quorate.Core.StateMachine.Locks;

/// <summary>
/// Who waits for whom. An owner waits for the holders its request conflicts with, and for the requests before it in the queue
/// that it conflicts with: first come, first served means they go first.
/// </summary>
/// <remarks>
/// The graph is not stored: it follows from the locks, so that an expiry, cancel or release removes its edges in the same apply.
/// Edges are added only when a request begins to wait, so looking for a cycle through that request, then, finds every deadlock
/// and nothing else; the request is the youngest of the cycle, which makes it the victim.
/// <para>
/// A cycle alone is no deadlock where a semaphore is in it: any of its holders may give back what is needed. So
/// <see cref="WaitForReduction"/> first plays forward who can still finish; an owner that cannot, whatever
/// the others do, is stuck, and only edges between stuck owners count.
/// </para>
/// <para>
/// The reduction visits every owner that the request waits for, which is the whole queue. A cycle also requires a path back to the requesting owner, and
/// usually no owner waits for the newest waiter. So both directions are searched in turns, and the cost is that of the smaller side.
/// </para>
/// </remarks>
internal sealed class WaitForGraph(Func<string, LockState?> lockNamed, Func<string, IEnumerable<string>> waitingOn, Func<string, IEnumerable<string>> holding)
{
    /// <summary>Backward steps for each owner that the reduction explores. A backward step is the cheaper one.</summary>
    private const int BackwardSteps = 64;

    /// <summary>The cycle that <paramref name="owner"/> closes by waiting, beginning with it; null when there is none.</summary>
    public IReadOnlyList<CycleStep>? FindCycle(string owner)
    {
        var reduction = new WaitForReduction(owner, lockNamed, waitingOn);
        using var backward = SearchBackward(owner).GetEnumerator();
        var hasReturned = false;
        do
        {
            for (var step = 0; step < BackwardSteps && !hasReturned; step++)
            {
                if (!backward.MoveNext())
                {
                    return null;
                }

                hasReturned = backward.Current;
            }
        }
        while (reduction.TryExploreNext());

        if (!reduction.IsStuck())
        {
            return null;
        }

        // Before its request everybody could finish, so whoever is stuck is stuck because of it: each stuck owner leads back to it.
        var seen = new SortedSet<string>(StringComparer.Ordinal) { owner };
        var path = new Stack<(IEnumerator<CycleStep> Edges, CycleStep? Taken)>();
        path.Push((Edges(owner).GetEnumerator(), null));
        while (path.TryPop(out var top))
        {
            if (!top.Edges.MoveNext())
            {
                continue;
            }

            var edge = top.Edges.Current;
            path.Push(top);
            if (edge.HeldBy == owner)
            {
                // Each level of the path was entered by the edge it took, the first by none.
                return [.. path.Reverse().Select(level => level.Taken).OfType<CycleStep>(), edge];
            }

            if (reduction.IsKnownStuck(edge.HeldBy) && seen.Add(edge.HeldBy))
            {
                path.Push((Edges(edge.HeldBy).GetEnumerator(), edge));
            }
        }

        return null;
    }

    /// <summary>The owners that a request waits for: first the holders, then those ahead in the queue.</summary>
    /// <param name="nearestOnly">Limits the edges to the first holder and the nearest request ahead.</param>
    public static IEnumerable<CycleStep> Edges(LockState state, int position, bool nearestOnly)
    {
        var wait = state.Waits[position];

        // Permits that are free anyway are nobody's: such a request waits only for its turn.
        var holders = state.Admits(wait.Owner, wait.Mode, wait.Permits)
            ? []
            : state.Holds.Where(hold => hold.Owner != wait.Owner && LockState.Conflict(wait.Mode, hold.Mode)).Select(hold => hold.Owner);
        var ahead = !nearestOnly ? state.Waits.Take(position).Where(other => LockState.Conflict(wait.Mode, other.Mode)).Select(other => other.Owner)
            : state.BlockerOf(position) is >= 0 and var blocker ? [state.Waits[blocker].Owner]
            : [];
        return (nearestOnly ? holders.Take(1) : holders).Concat(ahead).Select(other => new CycleStep(wait.Owner, state.Name, other, wait.Mode));
    }

    private IEnumerable<CycleStep> Edges(string owner)
    {
        foreach (var name in waitingOn(owner))
        {
            if (lockNamed(name) is { } state && state.PositionOf(owner) is >= 0 and var position)
            {
                foreach (var edge in Edges(state, position, nearestOnly: false))
                {
                    yield return edge;
                }
            }
        }
    }

    /// <summary>
    /// Visits the owners that may wait for <paramref name="owner"/>, directly or not, and ignores modes. Each step yields whether it has returned to that
    /// owner. If no step does, there is no cycle.
    /// </summary>
    private IEnumerable<bool> SearchBackward(string owner)
    {
        var seen = new SortedSet<string>(StringComparer.Ordinal) { owner };
        var pending = new Queue<string>(seen);

        // For each lock, the position from which its queue has been visited. Looked up, never enumerated.
        var visitedFrom = new Dictionary<string, int>(StringComparer.Ordinal);
        while (pending.TryDequeue(out var next))
        {
            foreach (var name in holding(next).Concat(waitingOn(next)))
            {
                if (lockNamed(name) is not { } state)
                {
                    continue;
                }

                var from = state.HoldOf(next) is null ? state.PositionOf(next) + 1 : 0;
                yield return next != owner && state.PositionOf(owner) >= from;
                for (var position = visitedFrom.GetValueOrDefault(name, state.Waits.Count) - 1; position >= from; position--)
                {
                    visitedFrom[name] = position;
                    if (state.Waits[position].Owner is var behind && seen.Add(behind))
                    {
                        pending.Enqueue(behind);
                    }

                    yield return false;
                }
            }
        }
    }
}
