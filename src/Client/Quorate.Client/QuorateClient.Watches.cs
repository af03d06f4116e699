using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Web;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>A gateway that has nothing to tell sends a comment every 15 seconds.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(20);

    /// <summary>Follows a route of server-sent events, such as <see cref="Routes.WatchKeys"/>: a snapshot, then changes. Once it has begun it outlasts outages, and goes on where it was.</summary>
    /// <remarks>A snapshot of keys has all keys with the prefix.</remarks>
    public async IAsyncEnumerable<LiveMessage> WatchAsync(
        string route, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        var snapshots = new KeySnapshots();
        var messages = ReadEventsAsync<LiveMessage, LiveMessage?>(
            null,
            (last, message) => message.Kind == LiveKinds.Missed ? last : message,
            last => last is null ? route : ResumedAt(route, last.Version),
            cancellation,
            last => last?.Cluster);
        await foreach (var message in messages)
        {
            yield return await snapshots.CompleteAsync(message, ListPageAsync);
        }

        Task<Page<KeyView>> ListPageAsync(string prefix, string? cursor)
        {
            var region = HttpUtility.ParseQueryString(route.Split('?', 2)[^1])["region"];
            var client = region is null ? this : In(region);
            return Outages.OutlastAsync(
                cancel => client.ListKeysAsync(prefix, Answers.PageSize, cursor, cancellation: cancel),
                cancellation,
                ReporterFor($"Watching {route}").Report);
        }
    }

    /// <summary>Replaces the position at which the caller began, if the route has one.</summary>
    private static string ResumedAt(string route, long version)
    {
        var parts = route.Split('?', 2);
        var query = HttpUtility.ParseQueryString(parts.ElementAtOrDefault(1) ?? "");
        query["after"] = Text(version);
        return $"{parts[0]}?{query}";
    }

    /// <summary>Reads server-sent events, and reconnects at the position after the last one.</summary>
    private async IAsyncEnumerable<T> ReadEventsAsync<T, TPosition>(
        TPosition position,
        Func<TPosition, T, TPosition> advance,
        Func<TPosition, string> routeAt,
        [EnumeratorCancellation] CancellationToken cancellation,
        Func<TPosition, long?>? clusterAt = null)
    {
        var errors = ReporterFor($"Watching {routeAt(position)}");
        for (var isFirst = true; ; isFirst = false)
        {
            using var response =
                await (isFirst ? ConnectAsync(cancellation) : Outages.OutlastAsync(ConnectAsync, cancellation, errors.Report));
            using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancellation));
            while (await NextAsync(lines) is { } data)
            {
                var message = JsonSerializer.Deserialize(data, ClientJson.Of<T>())!;
                position = advance(position, message);
                yield return message;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), cancellation);
        }

        async Task<HttpResponseMessage> ConnectAsync(CancellationToken cancel)
        {
            using var request = Request(HttpMethod.Get, routeAt(position));
            if (clusterAt?.Invoke(position) is { } cluster)
            {
                request.Headers.Add(Headers.LastEventCluster, Text(cluster));
            }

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
                if (!cancellation.IsCancellationRequested)
                {
                    errors.Report(silence.IsCancellationRequested ? new TimeoutException("The gateway stopped sending heartbeats.") : error);
                }

                return null;
            }
        }
    }
}
