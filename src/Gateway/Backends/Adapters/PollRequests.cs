namespace Quorate.Gateway.Adapters;

/// <summary>
/// The outcomes of the requests that the polls of one system send, by the name that a request has in a gap. They
/// distinguish a permission that was withdrawn from one that was never granted.
/// </summary>
internal sealed class PollRequests
{
    /// <summary>Longer than a poll waits before it repeats a denied request.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(70);

    /// <summary>A user's request can concern an object that no poll reads, so it does not count.</summary>
    private static readonly AsyncLocal<bool> IsPolling = new();

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Outcome> _outcomes = [];
    private readonly HashSet<string> _succeeded = [];
    private readonly Dictionary<string, SystemGap> _failed = [];

    /// <summary>Counts the requests of the calling flow, and of the background work that it starts.</summary>
    public static void BeginPoll() => IsPolling.Value = true;

    /// <param name="failure">Null if the request succeeded.</param>
    public void Note(string request, SystemGap? failure)
    {
        if (!IsPolling.Value)
        {
            return;
        }

        lock (_gate)
        {
            if (failure is null)
            {
                _succeeded.Add(request);
            }
            else
            {
                _failed[request] = failure;
            }
        }
    }

    /// <returns>The failures since the last call, and those of the requests that once succeeded and now fail.</returns>
    public (List<SystemGap> Failed, List<SystemGap> Lost) EndPoll(DateTimeOffset now)
    {
        lock (_gate)
        {
            foreach (var (request, failure) in _failed)
            {
                var hasSucceeded = _outcomes.GetValueOrDefault(request)?.HasSucceeded == true;
                _outcomes[request] = new(now, hasSucceeded, failure);
            }

            foreach (var request in _succeeded)
            {
                _outcomes[request] = new(now, HasSucceeded: true, Failure: null);
            }

            var lost = new List<SystemGap>();
            foreach (var (request, outcome) in _outcomes)
            {
                if (now - outcome.At > Retention)
                {
                    _outcomes.Remove(request);
                }
                else if (outcome.IsLostAt(now))
                {
                    lost.Add(outcome.Failure!);
                }
            }

            var failed = _failed.Values.ToList();
            _failed.Clear();
            _succeeded.Clear();
            return (failed, lost);
        }
    }

    private sealed record Outcome(DateTimeOffset At, bool HasSucceeded, SystemGap? Failure)
    {
        /// <summary>A denial holds until the next attempt, because polls pause after one. A timeout does not.</summary>
        public bool IsLostAt(DateTimeOffset now) =>
            HasSucceeded && Failure is not null && (Failure.IsDenied || At == now);
    }
}
