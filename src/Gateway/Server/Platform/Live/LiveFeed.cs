using System.Runtime.CompilerServices;
using Quorate.Node.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Live;

/// <summary>Topics as a stream of messages, for everybody who follows them: over the hub or as server-sent events.</summary>
public sealed class LiveFeed(ChangeFeed feed, LiveTopics all)
{
    /// <summary>Changes within this time travel together.</summary>
    private readonly SharedDelay _coalesce = new(TimeSpan.FromMilliseconds(100));

    internal SharedReads Reads { get; init; } = new(TimeProvider.System);

    /// <summary>For each topic first a snapshot, or what was missed since a version, then deltas. Nothing is buffered: a slow reader gets larger steps.</summary>
    /// <param name="names">Topics that exist, each once.</param>
    /// <param name="resumeFrom">Per topic the last version seen, and under <see cref="Topics.ClusterOf"/> its cluster.</param>
    /// <param name="rights">Of the subscriber, who gets the part of each topic that he may read.</param>
    /// <param name="format">Null: complete lists, in the JSON of the REST API.</param>
    /// <param name="request">The subscriber's request, for the reads that are audited.</param>
    /// <exception cref="BadHttpRequestException">The filters of a topic are invalid, or name something that does not exist.</exception>
    internal async IAsyncEnumerable<LiveMessage> FollowAsync(
        List<string> names,
        IDictionary<string, long> resumeFrom,
        Rights rights,
        FeedFormat? format = null,
        HttpContext? request = null,
        [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var changed = new Pulse();
        var cursors = new List<TopicCursor>(names.Count);
        try
        {
            foreach (var name in names)
            {
                cursors.Add(new TopicCursor(
                    feed, all, Reads, name, rights, format ?? new(ApiJson.Options, ListLimits.None), changed)
                {
                    Version = resumeFrom.TryGetValue(name, out var version) ? version : null,
                    Cluster = resumeFrom.TryGetValue(Topics.ClusterOf(name), out var cluster) ? cluster : null,
                });
            }

            var topics = cursors.ConvertAll(cursor => cursor.Topic);
            await all.CatchUpAsync(topics.Where(topic => topic is not IPolledTopic), resumeFrom.AsReadOnly(), cancel);
            await Task.WhenAll(topics.OfType<IPolledTopic>().Select(topic => topic.FirstRead)).WaitAsync(cancel);
            while (true)
            {
                cancel.ThrowIfCancellationRequested();
                var next = changed.Next;
                var wasLoading = all.IsLoading;
                var more = false;
                foreach (var cursor in cursors)
                {
                    if (cursor.Next(wasLoading) is not { Read: var read } step)
                    {
                        continue;
                    }

                    if (read.Missed is { } missed)
                    {
                        var payload = JsonSerializer.SerializeToElement(
                            new Missed(missed, read.Reason), ApiJson.Options);
                        yield return new LiveMessage(cursor.Topic.Name, read.Version, LiveKinds.Missed, DateTimeOffset.UtcNow, payload);
                    }

                    if (request is not null)
                    {
                        read.Audit?.Invoke(request);
                    }

                    var kind = read.IsDelta ? LiveKinds.Delta : LiveKinds.Snapshot;
                    more |= read.HasMore;
                    yield return new LiveMessage(cursor.Topic.Name, read.Version, kind, DateTimeOffset.UtcNow, step.Payload) { Cluster = cursor.Cluster };
                }

                if (!more)
                {
                    // A read that was withheld during loading is repeated without a further change.
                    await (wasLoading || all.IsLoading ? Task.CompletedTask : next).WaitAsync(cancel);
                    await _coalesce.Begin();
                }
            }
        }
        finally
        {
            cursors.ForEach(cursor => cursor.Dispose());
        }
    }
}

/// <summary>How a subscriber receives payloads.</summary>
/// <param name="Json">Those of the transport, which decide which characters are escaped.</param>
internal sealed record FeedFormat(JsonSerializerOptions Json, ListLimits Limits);
