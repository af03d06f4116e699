using System.Collections.Concurrent;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Regions;

namespace Quorate.Gateway.Evaluation;

/// <summary>Reads evaluated rows from the gateways of remote regions, and keeps the last known rows while a region is unreachable.</summary>
internal sealed class RemoteRegionReader(RegionsElsewhere elsewhere, TimeProvider time)
{
    /// <summary>The worst rows of a facet that are copied from one region. A response between regions has a size limit.</summary>
    private const int MaxRows = 10_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan WatchedInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<(string Region, string Facet), Copy<FacetState>> _facets = new();
    private readonly ConcurrentDictionary<string, Copy<ProblemsView>> _problems = new();

    public async Task<FacetState> ReadAsync(string region, string facet, bool isWatched)
    {
        var copy = _facets.GetOrAdd((region, facet), _ => new(() => FetchAsync(region, facet), time));
        var (state, readAt, failure) = await copy.ReadAsync(isWatched ? WatchedInterval : IdleInterval);
        return failure is null ? state! : new FacetState(
            facet,
            [.. (state?.Rows ?? []).Select(FacetState.AsLastKnown)],
            [new UnknownScope(SystemView.Own, region, UnknownReasons.Unreachable, failure, readAt)],
            state?.Problems ?? [],
            [.. (state?.Systems ?? []).Select(system => system with { Freshness = SystemFreshness.Down, Gaps = [new($"Region {region}", failure)] })]);
    }

    /// <summary>Returns the region's last known problems, up to 20 of each kind.</summary>
    public async Task<IEnumerable<HealthProblem>> ProblemsAsync(string region) =>
        (await ProblemsViewAsync(region)).Items.Select(problem => problem with { Region = region });

    /// <summary>Returns the region's last known problems with their true counts.</summary>
    public async Task<ProblemsView> ProblemsViewAsync(string region)
    {
        var copy = _problems.GetOrAdd(region, _ => new(() => GetAsync<ProblemsView>(region, Routes.Problems), time));
        return (await copy.ReadAsync(WatchedInterval)).Value ?? ProblemsView.None;
    }

    private async Task<FacetState> FetchAsync(string region, string facet)
    {
        var summary = await GetAsync<FacetSummary>(region, Routes.FacetSummary, $"&facet={facet}");
        var rows = await (facet switch
        {
            SystemFacets.Members => RowsAsync<SystemMember>(region),
            SystemFacets.Leaders => RowsAsync<SystemLeader>(region),
            SystemFacets.Locks => RowsAsync<SystemLock>(region),
            SystemFacets.Queues => RowsAsync<SystemQueue>(region),
            SystemFacets.Lag => RowsAsync<SystemLag>(region),
            _ => RowsAsync<SystemConflict>(region),
        });
        var cap = FormattableString.Invariant($"Only the worst {MaxRows:N0} of {summary.Total:N0} rows are listed. Select the region to list all rows.");
        UnknownScope[] capped = summary.Total > MaxRows ? [new(SystemView.Own, region, UnknownReasons.Partial, cap, time.GetUtcNow())] : [];
        return new FacetState(facet, rows, [.. summary.Unknown, .. capped], summary.Problems, summary.Systems);
    }

    private async Task<List<SystemRow>> RowsAsync<TRow>(string region)
        where TRow : SystemRow
    {
        var page = await GetAsync<Page<TRow>>(region, Routes.SystemRows(SystemFacets.Of(typeof(TRow))), $"&sort=-state&limit={MaxRows}");
        return [.. page.Items.Cast<SystemRow>().OrderBy(FacetState.KeyOf, StringComparer.Ordinal)];
    }

    /// <exception cref="RefusedRequestException">The region is unreachable or returned an error.</exception>
    private async Task<T> GetAsync<T>(string region, string path, string query = "")
    {
        var request = new DefaultHttpContext().Request;
        (request.Method, request.Protocol, request.Path) = (HttpMethods.Get, "HTTP/2", path);
        request.QueryString = new QueryString($"?region={Uri.EscapeDataString(region)}{query}");
        request.Headers[RegionPart.Header] = bool.TrueString;
        var answer = await elsewhere.AskAsync(region, request, Timeout, CancellationToken.None, CallerElsewhere.Monitor);
        return answer.Status == StatusCodes.Status200OK
            ? JsonSerializer.Deserialize<T>(answer.Body.Span, ContractJson.Options)!
            : throw new RefusedRequestException(new ProblemResult(ApiProblems.RegionUnavailable, $"The gateway of {region} returned status {answer.Status}."));
    }

    /// <summary>A value that is fetched by one request at a time. Callers wait for that request only if the last result is too old to be used.</summary>
    private sealed class Copy<T>(Func<Task<T>> fetch, TimeProvider time)
        where T : class
    {
        private readonly Lock _gate = new();
        private (T? Value, DateTimeOffset? ReadAt, string? Failure) _last;
        private DateTimeOffset _triedAt;
        private Task _fetching = Task.CompletedTask;

        public async Task<(T? Value, DateTimeOffset? ReadAt, string? Failure)> ReadAsync(TimeSpan interval)
        {
            Task wait;
            lock (_gate)
            {
                var age = time.GetUtcNow() - _triedAt;
                _fetching = _fetching.IsCompleted && age >= interval ? Task.Run(FetchAsync) : _fetching;
                wait = age < 2 * interval || (_last.Failure is not null && age < IdleInterval) ? Task.CompletedTask : _fetching;
            }

            await wait;
            lock (_gate)
            {
                return _last;
            }
        }

        private async Task FetchAsync()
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
