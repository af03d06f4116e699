namespace Quorate.Gateway.Permissions;

/// <summary>
/// The requests under way, each of which ends when its caller is not let in any more, or has lost a right. Any request can last: it may wait for a lock or a message, send its body slowly,
/// or be a download. A stream also ends when rights are added, for what it shows was decided when it began.
/// </summary>
internal sealed class OpenRequests : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly LinkedList<Request> _open = [];
    private readonly AccessDirectory _directory;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly Func<object, Task> _remove;

    public OpenRequests(AccessDirectory directory, TimeProvider time)
    {
        (_directory, _time, _remove) = (directory, time, Remove);
        _timer = time.CreateTimer(_ => JudgeDue(), null, Interval, Interval);
        directory.Changed += JudgeAll;
    }

    /// <summary>Watches a request until it is answered.</summary>
    public void Add(HttpContext context, Admitted admitted, bool isStream)
    {
        var node = new LinkedListNode<Request>(new(context, admitted, isStream));
        context.Response.OnCompleted(_remove, node);
        lock (_open)
        {
            _open.AddLast(node);
        }
    }

    public void Dispose()
    {
        _directory.Changed -= JudgeAll;
        _timer.Dispose();
    }

    private Task Remove(object node)
    {
        lock (_open)
        {
            _open.Remove((LinkedListNode<Request>)node);
        }

        return Task.CompletedTask;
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
        var due = new List<LinkedListNode<Request>>();
        lock (_open)
        {
            for (var node = _open.First; node is not null; node = node.Next)
            {
                if (isDue(node.Value))
                {
                    node.ValueRef.IsJudged = true;
                    due.Add(node);
                }
            }
        }

        foreach (var node in due.Where(node => !MayGoOn(node.Value)))
        {
            lock (_open)
            {
                // The server uses the context of a request that is answered for another.
                if (node.List is not null)
                {
                    node.Value.Context.Abort();
                }
            }
        }
    }

    private bool MayGoOn(Request request) =>
        request.IsStream ? _directory.IsAsBefore(request.Admitted.Caller) : request.Admitted.ChangesAccess || _directory.HasLostNothing(request.Admitted.Caller);

    private record struct Request(HttpContext Context, Admitted Admitted, bool IsStream, bool IsJudged = false);
}
