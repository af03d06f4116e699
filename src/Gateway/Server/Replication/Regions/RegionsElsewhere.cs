using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using Quorate.Core.Regions;
using Quorate.Node.Replication.Regions;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Replication.Regions;

/// <summary>Passes requests on to the gateways of regions that other processes serve, over the links between regions.</summary>
internal sealed class RegionsElsewhere(RegionsOptions options, Deadlines deadlines, TimeProvider time) : IDisposable
{
    /// <summary>What belongs to one connection, and what a browser says of itself, which this gateway has looked at already.</summary>
    private static readonly HashSet<string> NotPassedOn = new(StringComparer.OrdinalIgnoreCase)
    {
        HeaderNames.Host, HeaderNames.Connection, HeaderNames.KeepAlive, HeaderNames.TransferEncoding, HeaderNames.ContentLength, HeaderNames.AcceptEncoding, HeaderNames.Upgrade,
        HeaderNames.Date, HeaderNames.Server, HeaderNames.Cookie, HeaderNames.Authorization, HeaderNames.Origin, HeaderNames.Referer, "Sec-Fetch-Site", "Sec-Fetch-Dest", "Sec-Fetch-Mode", "Sec-Fetch-User", CallerElsewhere.Header,
        Platform.Http.ReverseProxy.HostHeader, Platform.Http.ReverseProxy.PrefixHeader, Platform.Http.ReverseProxy.SchemeHeader,
    };

    /// <summary>A read is answered at once or not at all.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>A write may wait for a lock or a message, and a poll of the live feed for news.</summary>
    private static readonly TimeSpan Waiting = TimeSpan.FromSeconds(100);

    /// <summary>A connection between regions begins with a short message, which shows that the secret is known.</summary>
    private const int ShortBytes = 8 << 10;

    private static readonly ApiRequest Greeting = new(HttpMethods.Get, Routes.Live, [], default);

    private readonly ConcurrentDictionary<string, Way> _ways = new(StringComparer.Ordinal);

    private readonly string _self = $"quorate-{options.Served[0]}";

    /// <summary>Whether another process serves the region. What has been here before is not passed on again: wrong addresses would send it in circles.</summary>
    public bool Takes(HttpRequest request, string region) =>
        options.Peers.ContainsKey(region) && !request.Headers.Via.Any(way => way!.Contains(_self, StringComparison.Ordinal));

    /// <exception cref="InvalidArgumentException">This cannot be passed on.</exception>
    public async Task AnswerAsync(HttpContext context, string region)
    {
        var request = context.Request;
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { MaxRequestBodySize: null })
        {
            throw new InvalidArgumentException(
                RegionSet.Parameter, $"Requests of unbounded size are not forwarded between regions. Send this one to the gateway of {region}.");
        }

        // The gateway there takes this one's word for who asks, and what he may do.
        var isHub = request.Path.StartsWithSegments(Routes.Hub);
        var isRead = HttpMethods.IsGet(request.Method) && !isHub;
        ApiAnswer answer;
        try
        {
            answer = await AskAsync(region, request, isRead ? Patience : Waiting, context.RequestAborted);
        }
        catch (RefusedRequestException refused)
        {
            await refused.Problem.ExecuteAsync(context);
            return;
        }

        context.Response.StatusCode = answer.Status;
        foreach (var header in answer.Headers.Where(header => !NotPassedOn.Contains(header.Name)))
        {
            context.Response.Headers.Append(header.Name, header.Value);
        }

        await context.Response.Body.WriteAsync(answer.Body, context.RequestAborted);
    }

    public void Dispose()
    {
        foreach (var way in _ways.Values)
        {
            way.Link.Dispose();
        }
    }

    /// <exception cref="RefusedRequestException">The region does not answer.</exception>
    public async Task<ApiAnswer> AskAsync(string region, HttpRequest request, TimeSpan patience, CancellationToken cancel, string? caller = null)
    {
        caller ??= CallerElsewhere.Of(request.HttpContext);
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body, cancel);
        var asked = new ApiRequest(
            request.Method,
            $"{request.Path}{request.QueryString}",
            [.. Lines(request.Headers), new ApiHeader(HeaderNames.Via, $"{request.Protocol[5..]} {_self}"),
                .. caller is not null ? (ApiHeader[])[new(CallerElsewhere.Header, caller)] : []],
            body.GetBuffer().AsMemory(0, (int)body.Length));
        var way = _ways.GetOrAdd(region, id => options.Peers.ContainsKey(id)
            ? new Way(RegionAgents.CreateLink(options, id))
            : throw new RefusedRequestException(
                new ProblemResult(ApiProblems.RegionUnavailable, $"{id} is reachable only through a topic. Send the request to its own gateway.")));
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        patience = deadlines.Of(patience);
        limit.CancelAfter(patience);
        try
        {
            if (asked.Body.Length > ShortBytes)
            {
                await way.Link.AnswerAsync(OwnApi.Stamped(Greeting, time.GetUtcNow()), patience, limit.Token);
            }

            var answer = await way.Link.AnswerAsync(OwnApi.Stamped(asked, time.GetUtcNow()), patience, limit.Token);
            way.HeardAt = time.GetTimestamp();
            return answer;
        }
        catch (Exception error) when (error is RegionLinkException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            var heard = way.HeardAt is { } at
                ? string.Create(CultureInfo.InvariantCulture, $" It last responded {time.GetElapsedTime(at).TotalSeconds:0} s ago.")
                : "";
            throw new RefusedRequestException(new ProblemResult(
                ApiProblems.RegionUnavailable, $"{region} does not respond{(error is RegionLinkException ? $": {error.Message.TrimEnd('.')}" : "")}.{heard}"));
        }
    }

    private static IEnumerable<ApiHeader> Lines(IHeaderDictionary headers) =>
        headers.Where(header => !NotPassedOn.Contains(header.Key)).SelectMany(header => header.Value.Select(value => new ApiHeader(header.Key, value ?? "")));

    private sealed class Way(HttpRegionLink link)
    {
        public HttpRegionLink Link => link;

        /// <summary>When it answered last.</summary>
        public long? HeardAt { get; set; }
    }
}
