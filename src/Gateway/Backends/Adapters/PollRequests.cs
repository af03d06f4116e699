using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>Collects the outcomes of the requests that the polls of one system send.</summary>
internal sealed class PollRequests
{
    /// <summary>A user's request can concern an object that no poll reads, so it does not count.</summary>
    private static readonly AsyncLocal<bool> IsPolling = new();

    private readonly Lock _gate = new();
    private readonly HashSet<SystemRequest> _succeeded = [];
    private readonly Dictionary<SystemRequest, SystemGap> _failed = [];

    /// <summary>Counts the requests of the calling flow, and of the background work that it starts.</summary>
    public static void BeginPoll() => IsPolling.Value = true;

    /// <param name="failure">Null if the request succeeded.</param>
    public void Note(SystemRequest request, SystemGap? failure)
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

    /// <summary>Moves the outcomes since the last call into a reading.</summary>
    public void EndPoll(Reading reading)
    {
        lock (_gate)
        {
            reading.Succeeded.AddRange(_succeeded);
            reading.Failures.AddRange(_failed.Select(each => new RequestFailure(each.Key, each.Value)));
            _failed.Clear();
            _succeeded.Clear();
        }
    }
}
