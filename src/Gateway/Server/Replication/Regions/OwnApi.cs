using System.Net.Http.Headers;
using System.Net.Mime;
using Quorate.Core.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Node.Replication.Regions;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Replication.Regions;

/// <summary>Has this gateway answer what other regions pass on. Who asks there was let in by the gateway there.</summary>
internal sealed class OwnApi(OwnAddress address, OwnToken token, TimeProvider time) : IRegionApi, IDisposable
{
    /// <summary>More does not fit into a message between regions.</summary>
    /// <summary>The largest result of a transaction, with the JSON around its values.</summary>
    private const int MaxAnswerBytes = 40 << 20;

    private const string StampHeader = "Quorate-Stamp";

    private readonly ReplayGuard _answered = new(TimeSpan.FromMinutes(5), time);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false })
    {
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseContentBufferSize = MaxAnswerBytes,
    };

    /// <summary>Makes a request one that is answered once. The proof of the message covers it.</summary>
    public static ApiRequest Stamped(ApiRequest request, DateTimeOffset now) =>
        request with { Headers = [.. request.Headers, new ApiHeader(StampHeader, FormattableString.Invariant($"{now:O} {Guid.NewGuid():N}"))] };

    public async Task<ApiAnswer> AnswerAsync(ApiRequest request, TimeSpan wait, CancellationToken cancel)
    {
        if (!Uri.TryCreate(address.Url, request.Target, out var url) || url.GetLeftPart(UriPartial.Authority) != address.Url.GetLeftPart(UriPartial.Authority))
        {
            throw new RegionLinkException(RefusalCodes.Malformed, "The forwarded request has an invalid path.");
        }

        if (request.Headers is not [.., { Name: StampHeader } stamp] || stamp.Value.Split(' ') is not [var sent, var id]
            || !DateTimeOffset.TryParse(sent, CultureInfo.InvariantCulture, out var made) || !_answered.Takes(id, made))
        {
            throw new RegionLinkException(RefusalCodes.Malformed, "This request is a replay, or the clocks of the two gateways differ by more than 5 minutes.");
        }

        using var message = new HttpRequestMessage(new HttpMethod(request.Method), url) { Content = new ReadOnlyMemoryContent(request.Body) };
        foreach (var header in request.Headers)
        {
            if (!message.Headers.TryAddWithoutValidation(header.Name, header.Value))
            {
                message.Content.Headers.TryAddWithoutValidation(header.Name, header.Value);
            }
        }

        if (token.Value is { } own)
        {
            message.Headers.Remove(CallerElsewhere.MarkHeader);
            message.Headers.Add(CallerElsewhere.MarkHeader, token.Mark);
            message.Headers.Authorization = new AuthenticationHeaderValue("Bearer", own);
        }

        try
        {
            using var response = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, cancel);
            if (response.Content.Headers.ContentType?.MediaType == MediaTypeNames.Text.EventStream)
            {
                throw new RegionLinkException(
                    RefusalCodes.Malformed, "Event streams are not forwarded between regions. Subscribe at the region's own gateway.");
            }

            await response.Content.LoadIntoBufferAsync(cancel);
            return new ApiAnswer((int)response.StatusCode, [.. Lines(response.Headers), .. Lines(response.Content.Headers)], await response.Content.ReadAsByteArrayAsync(cancel));
        }
        catch (HttpRequestException error)
        {
            throw new RegionLinkException(RefusalCodes.Unavailable, error.Message, error);
        }
    }

    public void Dispose() => _http.Dispose();

    private static IEnumerable<ApiHeader> Lines(HttpHeaders headers) => headers.NonValidated.SelectMany(header => header.Value.Select(value => new ApiHeader(header.Key, value)));
}
