using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>A gateway that has nothing to tell sends a comment every 15 seconds.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(20);

    /// <summary>Follows a route of server-sent events, such as <see cref="Routes.WatchKeys"/>: a snapshot, then changes. Once it has begun it outlasts outages, and goes on where it was.</summary>
    public async IAsyncEnumerable<LiveMessage> WatchAsync(string route, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        long? version = null;
        for (var isFirst = true; ; isFirst = false)
        {
            using var response = await (isFirst ? ConnectAsync(cancellation) : Outages.OutlastAsync(ConnectAsync, cancellation));
            using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancellation));
            while (await NextAsync(lines) is { } data)
            {
                var message = JsonSerializer.Deserialize(data, ClientJson.Of<LiveMessage>())!;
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

        async Task<string?> NextAsync(StreamReader lines)
        {
            const string Data = "data:";
            using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            try
            {
                string? line;
                do
                {
                    silence.CancelAfter(LongestSilence);
                    line = await lines.ReadLineAsync(silence.Token);
                }
                while (line?.StartsWith(Data, StringComparison.Ordinal) == false);
                return line?[Data.Length..];
            }
            catch (Exception error) when (Outages.IsTransient(error))
            {
                return null;
            }
        }
    }
}
