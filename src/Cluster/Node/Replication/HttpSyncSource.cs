using System.Diagnostics.CodeAnalysis;
using System.Net.Http.Json;
using System.Text.Json;
using Quorate.Contracts;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Replication;
using Quorate.Node.Storage;

namespace Quorate.Node.Replication;

/// <summary>Changes from a gateway's REST API.</summary>
/// <param name="gateway">Asked for with each request: an address may become known late, or change.</param>
/// <param name="follower">The id under which the gateway knows this follower.</param>
/// <param name="missingChunks">How many chunks of blobs the follower is still to fetch; null: it fetches none.</param>
[RequiresUnreferencedCode("Serializes JSON by reflection. Only the gateway uses it.")]
[RequiresDynamicCode("Serializes JSON by reflection. Only the gateway uses it.")]
public sealed class HttpSyncSource(HttpClient http, Func<Uri> gateway, string follower, Func<long>? missingChunks = null) : ISyncSource
{
    /// <summary>How long the gateway waits for a change before it answers with none.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>A gateway that answers nothing for so much longer is taken for gone.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private const int SnapshotPart = 1000;

    public async Task ReportAsync(long sequence, CancellationToken cancel)
    {
        using var response = await SendAsync(HttpMethod.Put, Routes.Follower(follower), new ReportFollowerRequest(sequence), cancel);
    }

    public async Task<SyncPart> PullAsync(long after, int limit, CancellationToken cancel)
    {
        var query = FormattableString.Invariant(
            $"{Routes.SyncLog}?follower={Routes.Segment(follower)}&after={after}&limit={limit}&waitMs={Patience.TotalMilliseconds}{(missingChunks is null ? "" : $"&missingChunks={missingChunks()}")}");
        using var response = await SendAsync(HttpMethod.Get, query, null, cancel);
        return await GuardAsync(
            async patience =>
            {
                var batch = await response.Content.ReadFromJsonAsync<SyncBatch>(ContractJson.Options, patience.Token);
                if (batch?.Entries is null)
                {
                    throw new FormatException("the member 'entries' is missing");
                }

                return new SyncPart(new ClusterId(batch.Cluster), [.. batch.Entries.Select(SyncEntryReader.Of)]);
            },
            cancel);
    }

    public async Task<(long Sequence, ClusterId Cluster)> SnapshotAsync(Action<IReadOnlyList<SyncEntry>> load, CancellationToken cancel)
    {
        using var response = await SendAsync(HttpMethod.Get, $"{Routes.SyncSnapshot}?follower={Routes.Segment(follower)}", null, cancel);
        return await GuardAsync(
            async patience =>
            {
                using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(patience.Token));
                var header = Read<SyncSnapshotHeader>(await lines.ReadLineAsync(patience.Token));
                var (part, count) = (new List<SyncEntry>(SnapshotPart), 0L);
                while (await lines.ReadLineAsync(patience.Token) is { } line)
                {
                    // It may take as long as it likes while it goes on.
                    patience.CancelAfter(Patience + Grace);

                    // Entries have an operation; the last line is the header again.
                    if (Read<SyncSnapshotHeader>(line).Complete is { } complete)
                    {
                        load(part);
                        return complete == count
                            ? (header.Sequence, new ClusterId(header.Cluster))
                            : throw new FormatException($"the snapshot has {count} entries instead of {complete}");
                    }

                    part.Add(SyncEntryReader.Of(Read<SyncEntryView>(line)));
                    count++;
                    if (part.Count == SnapshotPart)
                    {
                        load(part);
                        part = new List<SyncEntry>(SnapshotPart);
                    }
                }

                throw new FormatException("the snapshot is truncated");
            },
            cancel);
    }

    private static T Read<T>(string? line) =>
        (line is null ? default : JsonSerializer.Deserialize<T>(line, ContractJson.Options)) ?? throw new FormatException("the snapshot is truncated");

    private async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, object? body, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(method, Routes.At(gateway(), path));
        request.Content = body is null ? null : JsonContent.Create(body, body.GetType(), options: ContractJson.Options);
        var response = await GuardAsync(patience => http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, patience.Token), cancel);
        if (response.IsSuccessStatusCode)
        {
            return response;
        }

        using (response)
        {
            var problem = await GuardAsync(patience => ReadProblemAsync(response, patience.Token), cancel);
            throw response.StatusCode == HttpStatusCode.Gone
                ? new SnapshotRequiredException(problem?.Detail ?? "")
                : new SyncSourceException($"{gateway()} rejected the request ({problem?.Code}): {problem?.Detail}");
        }
    }

    private async Task<Problem?> ReadProblemAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        try
        {
            return await response.Content.ReadFromJsonAsync<Problem>(ContractJson.Options, cancel);
        }
        catch (JsonException error)
        {
            // A proxy's error page has only its status to report.
            throw new SyncSourceException($"{gateway()} responded with HTTP status {(int)response.StatusCode}.", error);
        }
    }

    /// <summary>What goes wrong between here and there is the source's failure.</summary>
    /// <param name="act">Gets what ends it when nothing comes any more.</param>
    private async Task<T> GuardAsync<T>(Func<CancellationTokenSource, Task<T>> act, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Patience + Grace);
        try
        {
            return await act(limit);
        }
        catch (OperationCanceledException error) when (!cancel.IsCancellationRequested)
        {
            throw new SyncSourceException($"{gateway()} did not respond within {(Patience + Grace).TotalSeconds} seconds.", error);
        }
        catch (Exception error) when (error is HttpRequestException or (IOException and not StorageException))
        {
            throw new SyncSourceException($"{gateway()} cannot be reached: {error.GetBaseException().Message}", error);
        }
        catch (Exception error) when (error is JsonException or FormatException)
        {
            throw new SyncSourceException($"{gateway()} sent an invalid response: {error.Message}", error);
        }
    }
}
