using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Operations.Health.Recency;

/// <summary>
/// Reads when the dead letters of each queue died. They are ordered by id, so each change needs a pass over all of
/// them. The caller holds the mirror's lock, so a call reads only one step of that pass. It also reads the ids that
/// follow the previous pass, where nearly all new dead letters are.
/// </summary>
internal sealed class DeadLetterTimes(int step = 20_000)
{
    private readonly Dictionary<string, Progress> _queues = [];

    /// <summary>Call it while the queue cannot change.</summary>
    /// <returns>Null if the queue has no dead letter, or its first pass has not ended.</returns>
    public FailureTimes? Of(MessageQueue queue)
    {
        if (queue.Dead == 0)
        {
            _queues.Remove(queue.Name);
            return null;
        }

        var version = new Version(queue.CreatedAt.UnixMs, queue.Dead, queue.Counters.DeadLettered);
        if (!_queues.TryGetValue(queue.Name, out var known) || known.Seen.CreatedAt != version.CreatedAt)
        {
            known = new();
            _queues[queue.Name] = known;
        }

        if (known.Running is null && known.Complete?.Began == version)
        {
            return known.Times;
        }

        known.Running = Continue(known.Running ?? new(version, null, null), queue);
        if (known.Running.IsAtEnd)
        {
            known.Complete = known.Running;
            known.Running = null;
            known.Times = known.Complete.Times;
        }
        else if (known.Complete is not null && known.Seen != version)
        {
            known.Times = Continue(known.Complete, queue).Times;
        }

        known.Seen = version;
        return known.Times;
    }

    /// <summary>
    /// Whether the times of a queue need another call of <see cref="Of"/>, even if the queue does not change.
    /// </summary>
    public bool IsReading(string queue) =>
        _queues.TryGetValue(queue, out var known) && (known.Running is not null || known.Complete?.Began != known.Seen);

    public void KeepOnly(IEnumerable<string> queues)
    {
        foreach (var gone in _queues.Keys.Except(queues).ToList())
        {
            _queues.Remove(gone);
        }
    }

    private Pass Continue(Pass pass, MessageQueue queue)
    {
        var messages = queue.Browse(MessageState.Dead, pass.Position).Take(step).ToList();
        var seconds = messages.CountBy(message => message.Since.UnixMs / 1000)
            .Select(second => new FailureSecond(second.Key, second.Value));
        var times = FailureTimes.Of(seconds.Concat(pass.Times?.Seconds ?? []), pass.Times?.IsCut == true);
        var position = messages is [.., var last] ? new BrowsePosition(0, last.Id) : pass.Position;
        return new(pass.Began, position, times) { IsAtEnd = messages.Count < step };
    }

    private readonly record struct Version(long CreatedAt, long Dead, long Ever);

    /// <param name="Times">Those of the dead letters up to the position.</param>
    private sealed record Pass(Version Began, BrowsePosition? Position, FailureTimes? Times)
    {
        public bool IsAtEnd { get; init; }
    }

    private sealed class Progress
    {
        public Version Seen { get; set; }

        public Pass? Complete { get; set; }

        public Pass? Running { get; set; }

        public FailureTimes? Times { get; set; }
    }
}
