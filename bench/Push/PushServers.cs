using System.Text;
using System.Text.Json;
using Quorate.Bench.Load;
using Quorate.Bench.Peers;
using Quorate.Contracts;

namespace Quorate.Bench.Push;

/// <summary>A process that pushes the changes under a prefix to SignalR subscribers.</summary>
/// <param name="http">Its address and token are also those of the hub.</param>
internal abstract class PushServer(string name, int processId, HttpClient http)
{
    /// <summary>The part of a hub message that ends an invocation or a stream.</summary>
    public const string Completion = "\"type\":3";

    /// <summary>Begins each <see cref="MarkerOf"/>.</summary>
    public const string MarkerStart = "change number ";

    public PeerProcess Process { get; } = new(name, processId, false);

    public HttpClient Http => http;

    /// <summary>A part of the message that confirms a subscription.</summary>
    public abstract string Subscribed { get; }

    /// <summary>The text by which a subscriber recognizes a change. All have the same length.</summary>
    public static string MarkerOf(string prefix, int change) => $"{MarkerStart}{change:000000} of {prefix}";

    public abstract string Subscribe(string prefix);

    public abstract string Unsubscribe(string prefix);

    /// <summary>Makes one change under each prefix, with one request.</summary>
    public abstract Task PublishAsync(IEnumerable<string> prefixes, int change, CancellationToken cancel);

    protected async Task PostAsync(string route, string json, CancellationToken cancel)
    {
        using var body = new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await http.PostAsync(new Uri(route, UriKind.Relative), body, cancel);
        response.EnsureSuccessStatusCode();
    }
}

/// <summary>Subscribers follow the topic <c>kv:</c> of a gateway.</summary>
internal sealed class GatewayPush(GatewayProcess gateway) : PushServer("gateway", gateway.Id, gateway.Http)
{
    public override string Subscribed => "\"kind\":\"snapshot\"";

    public override string Subscribe(string prefix) =>
        $$"""{"type":4,"invocationId":"1","target":"Subscribe","arguments":[["{{Topics.KvWatch}}{{prefix}}"],null]}""";

    public override string Unsubscribe(string prefix) => """{"type":5,"invocationId":"1"}""";

    public override Task PublishAsync(IEnumerable<string> prefixes, int change, CancellationToken cancel)
    {
        var puts = from prefix in prefixes
                   let marker = MarkerOf(prefix, change)
                   select $$"""{"op":"put","key":"{{prefix}}key","value":"{{marker}}{{Workload.Value[marker.Length..]}}"}""";
        return PostAsync(Routes.Batch, $$"""{"operations":[{{string.Join(',', puts)}}]}""", cancel);
    }
}

/// <summary>Subscribers join a group of a <see cref="BareHub"/>, which broadcasts copies of a message that the gateway has sent.</summary>
internal sealed class BarePush(int processId, HttpClient http, PushSample sample) : PushServer("bare hub", processId, http)
{
    private readonly string _item = JsonElement.Parse(sample.Message).GetProperty("item").GetRawText();

    public override string Subscribed => Completion;

    public override string Subscribe(string prefix) => $$"""{"type":1,"invocationId":"1","target":"Subscribe","arguments":["{{prefix}}"]}""";

    public override string Unsubscribe(string prefix) => $$"""{"type":1,"invocationId":"1","target":"Unsubscribe","arguments":["{{prefix}}"]}""";

    public override Task PublishAsync(IEnumerable<string> prefixes, int change, CancellationToken cancel)
    {
        var broadcasts = from prefix in prefixes
                         let item = _item.Replace(MarkerOf(sample.Prefix, sample.Change), MarkerOf(prefix, change), StringComparison.Ordinal)
                         select $$"""{"group":"{{prefix}}","item":{{item.Replace(sample.Prefix, prefix, StringComparison.Ordinal)}}}""";
        return PostAsync(BareHub.PublishRoute, $"[{string.Join(',', broadcasts)}]", cancel);
    }
}

/// <summary>The hub message that delivered one change.</summary>
internal sealed record PushSample(string Prefix, int Change, string Message);
