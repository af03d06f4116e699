namespace Quorate.Core.StateMachine.Elections;

/// <summary>The indexes beside the elections, kept in step by <see cref="Store"/>, and what they are for: expiry, the end of sessions, forgetting.</summary>
public sealed partial class ElectionTable
{
    // Derived from the elections, rebuilt when a snapshot is read.
    private readonly MemberIndex _ends = new();
    private readonly SortedSet<(HlcTimestamp Since, string Election)> _idle = new(Comparer<(HlcTimestamp, string)>.Create(CompareIdle));

    internal override LeaseTime? NextDue => _ends.NextDue;

    internal override void ExpireDue(in ApplyContext context)
    {
        while (_ends.TryTakeDue(context.Over, out var due))
        {
            Store(Without(Get(due.Name)!, due.Member, TermEnd.Expired, context), context);
        }
    }

    /// <summary>The name of the election of each candidate of a session, in order.</summary>
    internal IEnumerable<string> JoinedIn(long session) => _ends.OfSession(session).Select(each => each.Name);

    /// <summary>Ends the candidacies that were bound to a session.</summary>
    internal override void EndSession(long session, in ApplyContext context)
    {
        foreach (var (election, candidate) in _ends.OfSession(session))
        {
            if (Get(election) is { } state && state.Find(candidate)?.Session == session)
            {
                Store(Without(state, candidate, TermEnd.SessionEnded, context), context);
            }
        }
    }

    private void Store(ElectionState state, in ApplyContext context)
    {
        if (Get(state.Name) is { } previous)
        {
            Index(previous, add: false);
        }

        _elections.Set(state.Name, state);
        Index(state, add: true);
        context.Events.Add(new StateEvent.ElectionChanged(state.Name));

        // One whose token is ahead of the log waits its turn a moment longer, so that no later term gets the same.
        while (_idle.Count > KeptIdle && Get(_idle.Min.Election) is { } oldest && oldest.NewestToken <= context.Index)
        {
            Index(oldest, add: false);
            _elections.Remove(oldest.Name);
            context.Events.Add(new StateEvent.ElectionChanged(oldest.Name));
        }
    }

    /// <summary>Adds a candidate to the end of the queue, or replaces it at its position.</summary>
    private ElectionState Enqueue(ElectionState state, Candidate candidate)
    {
        var (before, index) = (state.Find(candidate.Name), ElectionState.QueueIndex);
        Index(state.Name, before, add: false);
        Index(state.Name, candidate, add: true);
        return state with { Waiting = before is null ? index.AddLast(state.Waiting, candidate) : index.Replace(state.Waiting, candidate) };
    }

    private ElectionState Dequeue(ElectionState state, Candidate candidate, in ApplyContext context)
    {
        Index(state.Name, candidate, add: false);
        context.Events.Add(new CandidateDequeued(state.Name, candidate.Name));
        return state with { Waiting = ElectionState.QueueIndex.Remove(state.Waiting, candidate.Name) };
    }

    private void Index(string election, Candidate? candidate, bool add)
    {
        if (candidate is null)
        {
            return;
        }

        if (add)
        {
            _ends.Add(election, candidate.Name, candidate.ExpiresAt, candidate.Session);
        }
        else
        {
            _ends.Remove(election, candidate.Name, candidate.ExpiresAt, candidate.Session);
        }
    }

    /// <summary>Indexes all but the queue, which <see cref="Enqueue"/> and <see cref="Dequeue"/> index.</summary>
    private void Index(ElectionState state, bool add)
    {
        Index(state.Name, state.Leader?.Candidate, add);
        if (state.Leader is not null || state.Past is not [.., var last])
        {
            return;
        }

        if (add)
        {
            _idle.Add((last.To, state.Name));
        }
        else
        {
            _idle.Remove((last.To, state.Name));
        }
    }

    private static long SizeOf(ElectionState state)
    {
        var size = StateSize.Of(state.Name) + (StateSize.Item * (1L + state.Waiting.Count + state.Past.Count)) + (state.Leader?.Candidate.Value.Length ?? 0);
        size += ElectionState.QueueIndex.Weight(state.Waiting);
        for (var i = 0; i < state.Past.Count; i++)
        {
            size += state.Past[i].Value.Length;
        }

        return size;
    }

    private static int CompareIdle((HlcTimestamp Since, string Election) a, (HlcTimestamp Since, string Election) b)
    {
        var byTime = a.Since.CompareTo(b.Since);
        return byTime != 0 ? byTime : string.CompareOrdinal(a.Election, b.Election);
    }
}
