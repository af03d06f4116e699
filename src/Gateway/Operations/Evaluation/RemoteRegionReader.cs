using System.Collections.Concurrent;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Stored;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>Reads evaluated rows from the gateways of remote regions, and keeps the last known rows while a region is unreachable.</summary>
internal sealed class RemoteRegionReader(RegionsElsewhere elsewhere, TimeProvider time)
{
    /// <summary>Marks a request for which no user is waiting, so that the remote region keeps polling its external systems at the idle interval.</summary>
    public const string IdleHeader = "Quorate-Idle";

    /// <summary>A gateway of 0.9.0 omits the rows of elections unless a request has this header.</summary>
    private const string ElectionsHeader = "Quorate-Elections";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan WatchedInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<(string Region, string Facet), Copy<FacetState>> _facets = new();
    private readonly ConcurrentDictionary<string, Copy<ProblemsView>> _problems = new();

    /// <summary>The worst rows of a facet that are copied from one region. A response between regions has a size limit.</summary>
    public int MaxRows { get; init; } = 10_000;

    public async Task<FacetState> ReadAsync(string region, string facet, bool isWatched)
    {
        var (state, readAt, failure) = await CopyAsync(region, facet, isWatched);

        // An idle copy can be older than an outage. The short list of members is always current, and shows whether the region still responds.
        failure ??= isWatched ? null : (await CopyAsync(region, SystemFacets.Members, isWatched)).Failure;
        return failure is null ? state! : new FacetState(
            facet,
            [.. (state?.Rows ?? []).Select(RowProjector.AsLastKnown)],
            [new UnknownScope(SystemView.Own, region, UnknownReasons.Unreachable, failure, readAt)],
            state?.Problems ?? [],
            [.. (state?.Systems ?? []).Select(system => system with { Freshness = SystemFreshness.Down, Gaps = [new($"Region {region}", failure)] })]);
    }

    /// <summary>Returns the region's last known problems: up to 20 of each kind, and those with an incident.</summary>
    public async Task<IEnumerable<HealthProblem>> ProblemsAsync(string region) =>
        (await ProblemsViewAsync(region)).Items.Select(problem => problem with { Region = region });

    /// <summary>Returns the region's last known problems with their true counts.</summary>
    public async Task<ProblemsView> ProblemsViewAsync(string region)
    {
        var copy = _problems.GetOrAdd(region, _ => new(time));
        var read = await copy.ReadAsync(
            WatchedInterval, () => GetAsync<ProblemsView>(region, Routes.Problems, "", isWatched: false));
        var view = read.Value ?? ProblemsView.None;

        // A new problem can be beyond the limit of its kind.
        return view with { Items = [.. view.Items, .. view.FurtherItems ?? []], FurtherItems = null };
    }

    private Task<(FacetState? Value, DateTimeOffset? ReadAt, string? Failure)> CopyAsync(string region, string facet, bool isWatched) =>
        _facets.GetOrAdd((region, facet), _ => new(time))
            .ReadAsync(isWatched || facet == SystemFacets.Members ? WatchedInterval : IdleInterval, () => FetchAsync(region, facet, isWatched));

    private async Task<FacetState> FetchAsync(string region, string facet, bool isWatched)
    {
        var summary = await GetAsync<FacetSummary>(region, Routes.FacetSummary, $"&facet={facet}", isWatched);
        var rows = await (facet switch
        {
            SystemFacets.Members => RowsAsync<SystemMember>(region, isWatched),
            SystemFacets.Leaders => RowsAsync<SystemLeader>(region, isWatched),
            SystemFacets.Locks => RowsAsync<SystemLock>(region, isWatched),
            SystemFacets.Queues => RowsAsync<SystemQueue>(region, isWatched),
            SystemFacets.Lag => RowsAsync<SystemLag>(region, isWatched),
            _ => RowsAsync<SystemConflict>(region, isWatched),
        });

        // Every caller reads this sentence, and the total would reveal the number of elections.
        var total = summary.Elections is null ? FormattableString.Invariant($" of {summary.Total:N0}") : "";
        var cap = FormattableString.Invariant(
            $"Only the worst {MaxRows:N0}{total} rows are listed. Select the region to list all rows.");
        UnknownScope[] capped = summary.Total > MaxRows ? [new(SystemView.Own, region, UnknownReasons.Partial, cap, time.GetUtcNow())] : [];
        return new FacetState(facet, rows, [.. summary.Unknown, .. capped], summary.Problems, summary.Systems);
    }

    private async Task<List<SystemRow>> RowsAsync<TRow>(string region, bool isWatched)
        where TRow : SystemRow
    {
        var page = await GetAsync<Page<TRow>>(region, Routes.SystemRows(SystemFacets.Of(typeof(TRow))), $"&sort=-state&limit={MaxRows}", isWatched);
        return [.. page.Items.Cast<SystemRow>().OrderBy(FacetState.KeyOf, StringComparer.Ordinal)];
    }

    /// <exception cref="RefusedRequestException">The region is unreachable or returned an error.</exception>
    private async Task<T> GetAsync<T>(string region, string path, string query, bool isWatched)
    {
        var request = new DefaultHttpContext().Request;
        (request.Method, request.Protocol, request.Path) = (HttpMethods.Get, "HTTP/2", path);
        request.QueryString = new QueryString($"?region={Uri.EscapeDataString(region)}{query}");
        request.Headers[RegionPart.Header] = bool.TrueString;
        request.Headers[IdleHeader] = (!isWatched).ToString();
        request.Headers[ElectionsHeader] = bool.TrueString;
        var answer = await elsewhere.AskAsync(region, request, Timeout, CancellationToken.None, CallerElsewhere.Monitor);
        return answer.Status == StatusCodes.Status200OK
            ? JsonSerializer.Deserialize<T>(answer.Body.Span, StoredJson.Lenient)!
            : throw new RefusedRequestException(new ProblemResult(ApiProblems.RegionUnavailable, $"The gateway of {region} returned status {answer.Status}."));
    }

    /// <summary>A value that is fetched by one request at a time. Callers wait for that request only if the last result is too old to be used.</summary>
    private sealed class Copy<T>(TimeProvider time)
        where T : class
    {
        private readonly Lock _gate = new();
        private (T? Value, DateTimeOffset? ReadAt, string? Failure) _last;
        private DateTimeOffset _triedAt;
        private Task _fetching = Task.CompletedTask;

        public async Task<(T? Value, DateTimeOffset? ReadAt, string? Failure)> ReadAsync(TimeSpan interval, Func<Task<T>> fetch)
        {
            Task wait;
            lock (_gate)
            {
                var age = time.GetUtcNow() - _triedAt;
                _fetching = _fetching.IsCompleted && age >= interval ? Task.Run(() => FetchAsync(fetch)) : _fetching;
                wait = age < 2 * interval || (_last.Failure is not null && age < IdleInterval) ? Task.CompletedTask : _fetching;
            }

            await wait;
            lock (_gate)
            {
                return _last;
            }
        }

        private async Task FetchAsync(Func<Task<T>> fetch)
        {
            (T? Value, string? Failure) result;
            try
            {
                result = (await fetch(), null);
            }
            catch (Exception error) when (error is RefusedRequestException or JsonException)
            {
                result = (null, (error as RefusedRequestException)?.Problem.Detail ?? error.Message);
            }

            lock (_gate)
            {
                _triedAt = time.GetUtcNow();
                _last = result.Failure is null ? (result.Value, _triedAt, null) : (_last.Value, _last.ReadAt, result.Failure);
            }
        }
    }
}
