using Quorate.Gateway.Operations.Overview;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Stored;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>
/// Reads the open incidents of the regions that other processes serve. Callers with the same permissions share a read.
/// </summary>
internal sealed class RemoteOpenIncidents(RegionSet regions, RegionsElsewhere elsewhere, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);
    private static readonly OpenIncidentsView Loading = new(0, []) { IsLoading = true };

    private readonly Lock _gate = new();
    private readonly string[] _regions = [.. regions.Options.All.Except(regions.Options.Served)];
    private Dictionary<(string Region, string? System, string Rights), Reading> _readings = [];

    public bool HasRegions => _regions.Length > 0;

    public Task<OpenIncidentsView[]> ReadAsync(Rights rights, OverviewFilter filter) =>
        Task.WhenAll(Refresh(rights, filter).Select(reading => reading.Response));

    /// <summary>Returns the latest responses without waiting for the next ones.</summary>
    public List<OpenIncidentsView> Peek(Rights rights, OverviewFilter filter) =>
        Refresh(rights, filter).ConvertAll(reading => reading.Latest);

    private static string CallerOf(Rights rights)
    {
        if (rights.View.Account is not { } account)
        {
            return CallerElsewhere.Monitor;
        }

        var caller = new CallerElsewhere(account, "region", "", rights.View.Grants);
        return Uri.EscapeDataString(JsonSerializer.Serialize(caller, ContractJson.Options));
    }

    private List<Reading> Refresh(Rights rights, OverviewFilter filter)
    {
        var readings = new List<Reading>();
        lock (_gate)
        {
            _readings = _readings.Where(each => !IsOlder(each.Value, MaxAge)).ToDictionary();
            foreach (var region in _regions.Where(each => filter.Region is null || filter.Region == each))
            {
                var key = (region, filter.System, LiveTopics.PermissionsKey(rights, Topics.OpenIncidents));
                var reading = _readings.GetValueOrDefault(key);
                if (reading is null || IsOlder(reading, Interval))
                {
                    var response = Task.Run(() => FetchAsync(region, filter.System, rights));
                    reading = new(time.GetTimestamp(), response, reading?.Latest ?? Loading);
                    _readings[key] = reading;
                }

                readings.Add(reading);
            }
        }

        return readings;
    }

    private bool IsOlder(Reading reading, TimeSpan age) =>
        reading.Response.IsCompleted && time.GetElapsedTime(reading.Began) > age;

    /// <summary>Another process has its own saved views, so the request names none.</summary>
    private async Task<OpenIncidentsView> FetchAsync(string region, string? system, Rights rights)
    {
        var request = new DefaultHttpContext().Request;
        request.Method = HttpMethods.Get;
        request.Protocol = "HTTP/2";
        request.Path = Routes.OpenIncidents;
        request.QueryString = QueryString.Create(RegionSet.Parameter, region).Add("system", system ?? RegionSet.All);
        request.Headers[RegionPart.Header] = bool.TrueString;
        try
        {
            var answer = await elsewhere.AskAsync(region, request, Timeout, CancellationToken.None, CallerOf(rights));
            if (answer.Status != StatusCodes.Status200OK)
            {
                return Missing($"The gateway of {region} returned status {answer.Status}.");
            }

            return JsonSerializer.Deserialize<OpenIncidentsView>(answer.Body.Span, StoredJson.Lenient)!;
        }
        catch (Exception error) when (error is RefusedRequestException or JsonException)
        {
            return Missing((error as RefusedRequestException)?.Problem.Detail ?? error.Message);
        }

        OpenIncidentsView Missing(string reason) => new(0, []) { Missing = [new(region, reason)] };
    }

    private sealed record Reading(long Began, Task<OpenIncidentsView> Response, OpenIncidentsView Previous)
    {
        public OpenIncidentsView Latest => Response.IsCompletedSuccessfully ? Response.Result : Previous;
    }
}
