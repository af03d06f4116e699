namespace Quorate.Node.Access;

/// <summary>
/// Flushes a link after the work that is queued in the thread pool, so that concurrent requests share one consensus round. A round costs each node a
/// write, an fsync and several thread switches, however many entries it has. An idle pool adds no delay.
/// </summary>
internal sealed class DeferredFlush(Action flush) : IThreadPoolWorkItem
{
    private int _isQueued;

    public void Request()
    {
        if (Interlocked.Exchange(ref _isQueued, 1) == 0)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        Interlocked.Exchange(ref _isQueued, 0);
        flush();
    }
}
