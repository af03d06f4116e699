using System.Runtime.CompilerServices;
using System.Text.Json;
using Quorate.Gateway.Permissions;
using Quorate.Node.Hosting;

namespace Quorate.Gateway.Live;

/// <summary>Topics as a stream of messages, for everybody who follows them: over the hub or as server-sent events.</summary>
public sealed class LiveFeed(ChangeFeed feed, LiveTopics all)
{
    /// <summary>Changes within this time travel together.</summary>
    private static readonly TimeSpan Coalesce = TimeSpan.FromMilliseconds(100);

    /// <summary>For each topic first a snapshot, or what was missed since a version, then deltas. Nothing is buffered: a slow reader gets larger steps.</summary>
    /// <param name="names">Topics that exist, each once.</param>
    /// <param name="resumeFrom">Per topic the last version seen.</param>
    /// <param name="rights">Of the subscriber, who gets the part of each topic that he may read.</param>
    internal async IAsyncEnumerable<LiveMessage> FollowAsync(
        List<string> names, IDictionary<string, long> resumeFrom, Rights rights, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var seen = new Dictionary<string, long>(resumeFrom.Where(pair => names.Contains(pair.Key)));
        var topics = names.ConvertAll(name => all.Open(name, rights));
        var changed = new Pulse();
        var watched = new List<VersionWatcher.Seen>();
        try
        {
            topics.ForEach(topic => (topic as ISelectiveTopic)?.WakeThrough(changed));
            await all.CatchUpAsync(topics, seen, cancel);
            while (true)
            {
                var next = changed.Next;
                var wasLoading = all.IsLoading;
                Unwatch();
                watched.AddRange(topics.Where(topic => topic is not ISelectiveTopic).Select(topic => feed.Versions.Add(topic, changed)));
                var more = false;
                foreach (var topic in topics)
                {
                    var read = seen.TryGetValue(topic.Name, out var version) ? all.Since(topic, version) : topic.Snapshot();
                    if (read is null || ((wasLoading || all.IsLoading) && ShowsMirror(topic, read)))
                    {
                        continue;
                    }

                    if (read.Missed is { } missed)
                    {
                        yield return Message(topic, read.Version, LiveKinds.Missed, new Missed(missed, read.Reason));
                    }

                    yield return Message(topic, read.Version, read.IsDelta ? LiveKinds.Delta : LiveKinds.Snapshot, rights.NarrowPayload(read.Payload));
                    seen[topic.Name] = read.Version;
                    more |= read.HasMore;
                }

                if (!more)
                {
                    // A read that was withheld during loading is repeated without a further change.
                    await (wasLoading || all.IsLoading ? Task.CompletedTask : next).WaitAsync(cancel);
                    await Task.Delay(Coalesce, cancel);
                }
            }
        }
        finally
        {
            Unwatch();
            topics.ForEach(topic => (topic as ISelectiveTopic)?.WakeThrough(null));
            topics.ForEach(topic => (topic as IDisposable)?.Dispose());
        }

        void Unwatch()
        {
            watched.ForEach(version => feed.Versions.Remove(version, changed));
            watched.Clear();
        }
    }

    /// <summary>Such a read is withheld during a replay. The deltas of a key watch or of the event bus are log entries, not the present state.</summary>
    private static bool ShowsMirror(ITopic topic, TopicRead read) =>
        topic.Name is Topics.Cache or Topics.Blobs || (topic is IReplicatedTopic && !(topic is ISelectiveTopic && read.IsDelta));

    private static LiveMessage Message(ITopic topic, long version, string kind, object payload) => new(
        topic.Name, version, kind, DateTimeOffset.UtcNow, JsonSerializer.SerializeToElement(payload, payload.GetType(), ContractJson.Options));
}
