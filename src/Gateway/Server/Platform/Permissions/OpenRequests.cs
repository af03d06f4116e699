using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Permissions;

/// <summary>
/// The requests under way, each of which ends when its caller is not let in any more, or has lost a right. Any request can last: it may wait for a lock or a message, send its body slowly,
/// or be a download. A stream also ends when rights are added, for what it shows was decided when it began.
/// </summary>
internal sealed class OpenRequests : IRequestEnd, IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly Dictionary<HttpContext, Request> _open = [];
    private readonly AccessDirectory _directory;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;

    public OpenRequests(AccessDirectory directory, TimeProvider time)
    {
        (_directory, _time) = (directory, time);
        _timer = time.OnSharedTicks().CreateTimer(_ => JudgeDue(), null, Interval, Interval);
        directory.Changed += JudgeAll;
    }

    /// <summary>Watches a request until it is answered.</summary>
    public void Add(HttpContext context, Admitted admitted, bool isStream)
    {
        lock (_gate)
        {
            _open[context] = new Request(admitted, isStream);
        }
    }

    public void Ended(HttpContext context)
    {
        lock (_gate)
        {
            _open.Remove(context);
        }
    }

    public void Dispose()
    {
        _directory.Changed -= JudgeAll;
        _timer.Dispose();
    }

    private void JudgeAll() => Judge(_ => true);

    /// <summary>Those whose time is over, and each once: rights may have changed while it was let in.</summary>
    private void JudgeDue()
    {
        var now = _time.GetUtcNow();
        Judge(request => !request.IsJudged || request.Admitted.Caller.SignedIn.Until <= now || request.Admitted.Caller.BreakGlassUntil <= now);
    }

    /// <summary>Not under the lock: the directory locks the mirror, and tells of changes while that is locked.</summary>
    private void Judge(Predicate<Request> isDue)
    {
        var due = new List<Due>();
        lock (_gate)
        {
            foreach (var (context, request) in _open)
            {
                if (isDue(request))
                {
                    due.Add(new Due(context, request));
                }
            }

            due.ForEach(each => _open[each.Context] = each.Request with { IsJudged = true });
        }

        foreach (var (context, request) in due.FindAll(each => !MayGoOn(each.Request)))
        {
            lock (_gate)
            {
                // The server uses the context of a request that is answered for another.
                if (ReferenceEquals(_open.GetValueOrDefault(context).Admitted, request.Admitted))
                {
                    context.Abort();
                }
            }
        }
    }

    private bool MayGoOn(Request request) =>
        request.IsStream ? _directory.IsAsBefore(request.Admitted.Caller) : request.Admitted.ChangesAccess || _directory.HasLostNothing(request.Admitted.Caller);

    private sealed record Due(HttpContext Context, Request Request);

    private readonly record struct Request(Admitted Admitted, bool IsStream, bool IsJudged = false);
}
