using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Follows a route of server-sent events, such as <see cref="Routes.WatchKeys"/>: a snapshot, then changes. Once it has begun it outlasts outages, and goes on where it was.</summary>
    public async IAsyncEnumerable<LiveMessage> WatchAsync(string route, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        long? version = null;
        for (var isFirst = true; ; isFirst = false)
        {
            using var response = await (isFirst ? ConnectAsync(cancellation) : Outages.OutlastAsync(ConnectAsync, cancellation));
            await using var events = SseParser.Create(await response.Content.ReadAsStreamAsync(cancellation)).EnumerateAsync(cancellation).GetAsyncEnumerator(cancellation);
            while (await NextAsync(events))
            {
                var message = JsonSerializer.Deserialize<LiveMessage>(events.Current.Data, ContractJson.Options)!;
                version = message.Kind == LiveKinds.Missed ? version : message.Version;
                yield return message;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), cancellation);
        }

        async Task<HttpResponseMessage> ConnectAsync(CancellationToken cancel)
        {
            using var request = Request(HttpMethod.Get, WithQuery(route, ("after", Text(version))));
            return await AnswerAsync(request, cancel);
        }

        static async Task<bool> NextAsync(IAsyncEnumerator<SseItem<string>> events)
        {
            try
            {
                return await events.MoveNextAsync();
            }
            catch (Exception error) when (Outages.IsTransient(error))
            {
                return false;
            }
        }
    }
}
