using Quorate.Node.Hosting;

namespace Quorate.Server.Platform.Live;

/// <summary>
/// Wakes the subscribers of a topic when its version changes. One loop compares the versions for all subscribers, so a change to another topic costs
/// nothing for each of them. The loop runs only while there are subscribers.
/// </summary>
/// <param name="changed">Beats when any topic may have changed.</param>
internal sealed class VersionWatcher(Pulse changed)
{
    /// <summary>The shortest time between two comparisons.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private readonly WaitSet<Seen> _subscribers = new();
    private int _isRunning;

    /// <summary>Wakes a subscriber once, when the topic no longer has its present version. Call it before reading the topic.</summary>
    /// <returns>The key for <see cref="Remove"/>.</returns>
    public Seen Add(ITopic topic, Pulse subscriber)
    {
        var seen = new Seen(topic, topic.Version);
        _subscribers.Add(seen, subscriber);
        if (Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            using (ExecutionContext.SuppressFlow())
            {
                _ = Task.Run(RunAsync);
            }
        }

        return seen;
    }

    public void Remove(Seen seen, Pulse subscriber) => _subscribers.Remove(seen, subscriber);

    public void WakeAll() => _subscribers.WakeAll();

    private async Task RunAsync()
    {
        do
        {
            while (!_subscribers.IsEmpty)
            {
                var next = changed.Next;
                _subscribers.Keys().FindAll(seen => seen.IsOutdated).ForEach(_subscribers.Wake);
                await next;
                await Task.Delay(Pause);
            }

            Interlocked.Exchange(ref _isRunning, 0);
        }
        while (!_subscribers.IsEmpty && Interlocked.Exchange(ref _isRunning, 1) == 0);
    }

    /// <summary>A version of a topic. Instances of a topic with the same name have the same versions, so one of them stands for all.</summary>
    public sealed record Seen(ITopic Topic, long Version)
    {
        public bool IsOutdated
        {
            get
            {
                try
                {
                    return Topic.Version != Version;
                }
                catch (Exception)
                {
                    // The subscribers read the topic themselves and receive the error. The loop must continue for the others.
                    return true;
                }
            }
        }

        public bool Equals(Seen? other) => Version == other?.Version && Topic.Name == other.Topic.Name;

        public override int GetHashCode() => HashCode.Combine(Topic.Name, Version);
    }
}
