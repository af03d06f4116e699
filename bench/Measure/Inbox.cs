using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench.Measure;

/// <summary>Receives the notifications of one gateway, through a webhook channel and a chat channel.</summary>
internal sealed class Inbox : IDisposable
{
    private static readonly string[] Kinds = [AlertChannelKinds.Webhook, AlertChannelKinds.Chat];

    private readonly ConcurrentQueue<Message> _messages = new();
    private readonly Stopwatch _clock = new();
    private readonly StubHttpServer _server;

    public Inbox() => _server = new((context, body) =>
    {
        var kind = context.Request.RawUrl![1..];
        _messages.Enqueue(new(Seconds, kind, TextOf(kind, body)));
        return "{}";
    });

    /// <summary>The time since the channels were added.</summary>
    public double Seconds => _clock.Elapsed.TotalSeconds;

    public IEnumerable<Message> Messages => _messages;

    public async Task SubscribeAsync(QuorateClient client, CancellationToken cancel)
    {
        foreach (var kind in Kinds)
        {
            await client.PutAlertChannelAsync(kind, new(kind, $"{_server.Url}/{kind}"), cancellation: cancel);
        }

        _clock.Start();
    }

    /// <summary>Counts webhook requests and chat messages.</summary>
    public string Count(Func<Message, bool> filter) =>
        string.Join(", ", Kinds.Select(kind => _messages.Where(filter).Count(message => message.Kind == kind)));

    /// <returns>The seconds until both channels have named the object; NaN until then.</returns>
    public double DelayOf(string name, double since) => Kinds
        .Select(kind => _messages.FirstOrDefault(each => each.Kind == kind && each.At > since && each.Reports(name)))
        .Aggregate(0.0, (longest, first) => Math.Max(longest, first?.At - since ?? double.NaN));

    public void Dispose() => _server.Dispose();

    private static string TextOf(string kind, string body)
    {
        if (kind == AlertChannelKinds.Chat)
        {
            return JsonElement.Parse(body).GetProperty("text").GetString()!;
        }

        var alert = JsonSerializer.Deserialize<AlertView>(body, ContractJson.Options)!;
        var problems = alert.Group!.Alerts.Select(each => $"{each.Rule}: {each.Problem.Message}");
        return $"[{alert.State}] {string.Join('\n', problems)}";
    }

    public sealed record Message(double At, string Kind, string Text)
    {
        public bool Reports(string name) => Text.Contains(name, StringComparison.Ordinal)
            && !Text.Split(']')[0].Contains(AlertStates.Resolved, StringComparison.OrdinalIgnoreCase);
    }
}
