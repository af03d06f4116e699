namespace Quorate.Node.Hosting;

internal sealed partial class Applier
{
    /// <summary>Lets a subscriber follow the log from the entry after <paramref name="after"/> on.</summary>
    public void Subscribe(ILogSubscriber subscriber, LogIndex after)
    {
        if (_recent.MayReadDisk(after))
        {
            PostSlow(() => AddSubscriber(subscriber, after));
            return;
        }

        _work.Post(() => AddSubscriber(subscriber, after));
    }

    public void Unsubscribe(ILogSubscriber subscriber) => _work.Post(() => Remove(subscriber));

    private void AddSubscriber(ILogSubscriber subscriber, LogIndex after)
    {
        Remove(subscriber);
        if (after < AppliedIndex && !_recent.TryResume(subscriber, after))
        {
            if (_replay is not null)
            {
                _replay.Waiting.Add(subscriber);
                return;
            }

            subscriber.OnState(Freeze());
        }

        _subscribers.Add(subscriber);
    }

    private void Remove(ILogSubscriber subscriber)
    {
        _subscribers.Remove(subscriber);
        _replay?.Waiting.Remove(subscriber);
    }
}
