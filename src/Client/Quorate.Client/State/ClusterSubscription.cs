using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Quorate.Client;

/// <summary>Messages as events of the cluster. A lost connection is opened again and goes on where it ended, as far back as events are kept.</summary>
internal sealed class ClusterSubscription(
    IReadOnlyList<Uri> gateways, TokenProvider tokens, string topic, long after, long? cluster) : ISyncSubscription
{
    private readonly CancellationTokenSource _left = new();
    private readonly DateTimeOffset _subscribedAt = DateTimeOffset.UtcNow;

    /// <summary>Called when messages were missed, as after a restore. No message is delivered until it has completed.</summary>
    public Func<CancellationToken, Task>? OnMissed { get; set; }

    /// <summary>Receives the cause of each lost connection and failed attempt.</summary>
    public ErrorReporter Errors { get; set; } = new($"Subscribing to '{topic}'");

    /// <summary>One segment, whatever the topic: dots and the characters of patterns are escaped.</summary>
    public static string EventTopic(string topic) => "sync." + Uri.EscapeDataString(topic).Replace(".", "%2E", StringComparison.Ordinal);

    public async IAsyncEnumerable<JsonElement> ReadAllAsync([EnumeratorCancellation] CancellationToken cancellation = default)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _left.Token);

        // The feed requests the address once for each attempt, so every failure leads to the next gateway.
        var attempts = 0;
        var feed = new LiveFeed(new LiveFeedOptions { GatewayUrl = () => gateways[attempts++ % gateways.Count], Tokens = tokens })
        {
            Errors = Errors,
        };
        var name = Topics.Bus + EventTopic(topic);
        var seen = new SeenEvents(after, _subscribedAt);
        var resumeFrom = new Dictionary<string, long> { [name] = after };
        if (cluster is not null)
        {
            // On a quiet topic, no message names the cluster before it is replaced.
            resumeFrom[Topics.ClusterOf(name)] = cluster.Value;
        }

        await using var messages = feed.Subscribe([name], resumeFrom, either.Token).GetAsyncEnumerator();
        while (await NextAsync(messages, cancellation))
        {
            if (messages.Current.Kind == LiveKinds.Missed)
            {
                await (OnMissed?.Invoke(either.Token) ?? Task.CompletedTask);
                continue;
            }

            foreach (var item in seen.TakeNew(messages.Current).Where(item => item.Id is not null))
            {
                yield return item.Payload;
            }
        }
    }

    public async ValueTask DisposeAsync() => await _left.CancelAsync();

    private async Task<bool> NextAsync(IAsyncEnumerator<LiveMessage> messages, CancellationToken cancellation)
    {
        try
        {
            return await messages.MoveNextAsync();
        }
        catch (OperationCanceledException) when (_left.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            return false;
        }
    }
}
