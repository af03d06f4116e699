using Microsoft.AspNetCore.Http.Extensions;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Stored;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Reads incidents from this gateway, from the archive, and from the gateways of regions that other processes serve.</summary>
internal sealed class IncidentList(IncidentStore store, IncidentArchive archive, IncidentViews views, RegionSet regions, RegionsElsewhere elsewhere)
{
    public const string StateField = "state";
    public const string SearchField = "search";

    public static readonly string[] States = [IncidentStates.Open, IncidentStates.Resolved];

    /// <summary>The archived incidents that one page examines. With a filter that finds little, the page is short and has a cursor.</summary>
    private const int MaxScanned = 2000;

    private static readonly TimeSpan RemoteTimeout = TimeSpan.FromSeconds(2);

    public async Task<Page<IncidentView>> ReadAsync(PageQuery page, HttpContext context)
    {
        var (state, search, region) = (QueryFilters.Word(context, StateField, States), QueryFilters.Text(context, SearchField), RegionOf(context));
        var (after, rights, recent, scope) = (PositionOf(page.Cursor), context.Rights(), store.All, ViewParameter.Of(context));
        var remote = Task.WhenAll(RemoteRegions(context).Select(each => ReadRemotePageAsync(each, context)));
        var archived = state == IncidentStates.Open || !archive.IsEnabled ? new([], null) : await ReadArchiveAsync();
        Page<IncidentView>[] parts = [new([.. recent.Select(Match).OfType<IncidentView>()], null), archived, .. await remote];

        // A part that has more pages may have further incidents behind its cursor, so this page ends there at the latest.
        var floor = parts.Select(part => part.NextCursor).OfType<string>().MaxBy(cursor => TextOf(PositionOf(cursor)!.Value), StringComparer.Ordinal);
        var found = IncidentViews.Sorted(parts.SelectMany(part => part.Items).DistinctBy(incident => incident.Id))
            .Where(incident => !Follows(incident, PositionOf(floor))).ToList();
        var cut = page.Cut(found, incident => incident, incident => Cursor.Of(TextOf(IncidentViews.PositionOf(incident))));
        return cut with
        {
            NextCursor = cut.NextCursor ?? floor,
            Missing = parts.SelectMany(part => part.Missing ?? []).ToList() is { Count: > 0 } missing ? missing : null,
        };

        IncidentView? Match(StoredIncident stored) =>
            views.Of(stored, rights) is { Incident: var view, Alerts: var alerts }
            && (state is null || view.State == state)
            && (after is null || Follows(view, after))
            && (region is null || alerts.Any(alert => alert.Problem.Region == region))
            && (scope is null || alerts.Any(scope.Lists))
            && (search is null || alerts.SelectMany(alert => new[] { alert.Rule, alert.Problem.Subject, alert.Problem.Message }).Append(view.Id)
                .Any(text => text?.Contains(search, StringComparison.OrdinalIgnoreCase) == true))
                ? view
                : null;

        async Task<Page<IncidentView>> ReadArchiveAsync()
        {
            var (items, scanned) = (new List<IncidentView>(), 0);
            try
            {
                string? last = null;

                // An incident can be archived before it is merged into another, which ends later.
                var listed = recent.SelectMany(stored => stored.Incident.Ids()).ToHashSet();
                await foreach (var incident in archive.ScanAsync(after, context.RequestAborted))
                {
                    if (items.Count == page.Limit || scanned++ == MaxScanned)
                    {
                        return new(items, last);
                    }

                    last = Cursor.Of(TextOf((incident.End()!.Value.ToUnixTimeMilliseconds(), incident.Id)));
                    var isListed = listed.Contains(incident.Id);
                    listed.UnionWith(incident.FormerIds);
                    if (!isListed && Match(new(incident, IsReplicated: true)) is { } view)
                    {
                        items.Add(view);
                    }
                }

                return new(items, null);
            }
            catch (RefusedRequestException refused)
            {
                var reason = $"Older incidents are missing, because the archive cannot be read: {refused.Problem.Detail}";
                return new(items, null) { Missing = [new(regions.First.Id, reason)] };
            }
        }
    }

    /// <summary>Finds an incident in the regions of other processes.</summary>
    /// <exception cref="RefusedRequestException">No region has it, and one did not respond.</exception>
    public async Task<IncidentDetails?> FindRemoteAsync(HttpContext context)
    {
        RefusedRequestException? failure = null;
        foreach (var region in RemoteRegions(context))
        {
            try
            {
                if (await GetAsync<IncidentDetails>(region, context) is { } found)
                {
                    return found;
                }
            }
            catch (RefusedRequestException refused)
            {
                failure = refused;
            }
        }

        return failure is null ? null : throw failure;
    }

    private static string? RegionOf(HttpContext context) => QueryFilters.Text(context, RegionSet.Parameter) is not RegionSet.All and var region ? region : null;

    private static string TextOf((long Rank, string Id) position) => FormattableString.Invariant($"{position.Rank:D19} {position.Id}");

    private static (long Rank, string Id)? PositionOf(string? cursor) => cursor is null ? null
        : Cursor.Read(cursor).Split(' ') is [var text, var id] && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var rank)
            && IncidentArchive.IsId(id) ? (rank, id)
        : throw Cursor.Invalid();

    private static bool Follows(IncidentView incident, (long Rank, string Id)? position) =>
        position is { } other && string.CompareOrdinal(TextOf(IncidentViews.PositionOf(incident)), TextOf(other)) < 0;

    private IEnumerable<string> RemoteRegions(HttpContext context) => RegionOf(context) is null ? regions.Options.All.Except(regions.Options.Served) : [];

    private async Task<Page<IncidentView>> ReadRemotePageAsync(string region, HttpContext context)
    {
        try
        {
            return await GetAsync<Page<IncidentView>>(region, context) ?? new([], null) { Missing = [new(region, "Its gateway does not record incidents.")] };
        }
        catch (RefusedRequestException refused)
        {
            return new([], null) { Missing = [new(region, refused.Problem.Detail)] };
        }
    }

    /// <summary>Repeats the request for one region, with the caller's permissions.</summary>
    /// <returns>Null if the region has no such resource.</returns>
    private async Task<T?> GetAsync<T>(string region, HttpContext context)
        where T : class
    {
        var request = new DefaultHttpContext().Request;
        (request.Method, request.Protocol, request.Path) = (HttpMethods.Get, "HTTP/2", context.Request.Path);

        // Another process has its own saved views.
        var query = context.Request.Query.ExceptBy([RegionSet.Parameter, ViewParameter.Name], each => each.Key, StringComparer.OrdinalIgnoreCase);
        request.QueryString = new QueryBuilder(query) { { RegionSet.Parameter, region } }.ToQueryString();
        var answer = await elsewhere.AskAsync(region, request, RemoteTimeout, context.RequestAborted, CallerElsewhere.Of(context));
        return answer.Status switch
        {
            StatusCodes.Status200OK => JsonSerializer.Deserialize<T>(answer.Body.Span, StoredJson.Lenient),
            StatusCodes.Status404NotFound => null,
            var status => throw new RefusedRequestException(
                new ProblemResult(ApiProblems.RegionUnavailable, $"The gateway of {region} returned status {status}.")),
        };
    }
}
