using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Quorate.Client;

/// <summary>The gateway's REST API, version 1. Safe for concurrent use.</summary>
/// <remarks>
/// Every method throws <see cref="QuorateException"/> when the gateway answers with an error, and
/// <see cref="HttpRequestException"/> when it cannot be reached. The names <c>.</c> and <c>..</c>, which a URL cannot carry, are refused before anything is sent.
/// </remarks>
/// <param name="http">Its <see cref="HttpClient.BaseAddress"/> is the gateway; its timeout and lifetime belong to the caller.</param>
/// <param name="accessToken">Sent as bearer token; null sends none.</param>
public sealed partial class QuorateClient(HttpClient http, string? accessToken = null)
{
    private const int MaxErrorBodyChars = 512;

    private LockFence? _fence;
    private string? _ifMatch;
    private Action<Exception>? _onError;

    /// <summary>Locks as handles that renew themselves.</summary>
    public LockClient Locks => new(this);

    internal bool IsFenced => _fence is not null;

    /// <summary>Receives the errors of background loops that have no callback. Dependency injection sets it.</summary>
    internal ILogger? Logger { get; private set; }

    /// <summary>
    /// A client whose writes happen only while the lock is held, or the election is led, with the token: each is checked in
    /// the step that writes.
    /// </summary>
    /// <remarks>A write that comes too late throws <see cref="QuorateException"/> with <c>stale_token</c>.</remarks>
    public QuorateClient With(LockFence fence) => Copy(copy => copy._fence = fence);

    /// <summary>A client whose writes happen only if their object has this revision. 0: it must not exist.</summary>
    /// <remarks>
    /// Use it for one write, with the <c>Revision</c> of an account, a role, a queue or a similar object. The write
    /// throws <see cref="QuorateException"/> with <c>revision_mismatch</c> if the object has changed.
    /// </remarks>
    public QuorateClient IfMatch(long revision) => IfMatch(revision.ToString(CultureInfo.InvariantCulture));

    /// <summary>For objects whose revision is a string, such as documents and blobs.</summary>
    internal QuorateClient IfMatch(string tag) => Copy(copy => copy._ifMatch = tag);

    /// <summary>A client that passes the errors that its renewals, consumers, workers and watches survive to a callback.</summary>
    /// <remarks>
    /// Without one, a client from dependency injection logs them, and any other client writes them to standard error.
    /// </remarks>
    public QuorateClient WithErrorHandler(Action<Exception> onError) => Copy(copy => copy._onError = onError);

    internal QuorateClient WithLogger(ILogger? logger) => Copy(copy => copy.Logger = logger);

    /// <param name="callback">Takes precedence over the client's callback.</param>
    internal ErrorReporter ReporterFor(string activity, Action<Exception>? callback = null) =>
        new(activity, callback ?? _onError, Logger);

    /// <summary>A client with the same settings, except for one. A client never changes after it is returned.</summary>
    private QuorateClient Copy(Action<QuorateClient> change)
    {
        var copy = (QuorateClient)MemberwiseClone();
        change(copy);
        return copy;
    }

    private Task<T> GetAsync<T>(string path, CancellationToken cancellation) =>
        SendAsync<T>(Request(HttpMethod.Get, path), cancellation);

    private Task<Page<T>> ListAsync<T>(
        string path, string? prefix, int? limit, string? cursor, CancellationToken cancellation, string? search = null, string? sort = null, int? offset = null) =>
        GetAsync<Page<T>>(
            WithQuery(path, ("prefix", prefix), ("search", search), ("sort", sort), ("offset", Text(offset)), ("limit", Text(limit)), ("cursor", cursor)), cancellation);

    private static string? Text(long? number) => number?.ToString(CultureInfo.InvariantCulture);

    private Task<T> PostAsync<T>(string path, object? body, CancellationToken cancellation) =>
        SendAsync<T>(Request(HttpMethod.Post, path, body), cancellation);

    /// <summary>Sends a body that a user wrote, to any route that responds with JSON.</summary>
    internal async Task<JsonElement> SendJsonAsync(
        HttpMethod method, string path, JsonElement? body, string? reason, CancellationToken cancellation)
    {
        using var request = Request(method, path, reason: reason);
        request.Content = body is null ? null : new StringContent(body.Value.GetRawText(), null, "application/json");
        using var response = await AnswerAsync(request, cancellation);
        return JsonElement.Parse(await response.Content.ReadAsByteArrayAsync(cancellation));
    }

    private static HttpRequestMessage Request(HttpMethod method, string path, object? body = null, string? reason = null)
    {
        Names.Require(path, body);
        SentValues.Require(body, "");
        SentValues.Require(reason, nameof(reason));
        var request = new HttpRequestMessage(method, path);
        if (body is not null)
        {
            request.Content = JsonContent.Create(body, ClientJson.Contract.GetTypeInfo(body.GetType()));
        }

        if (!string.IsNullOrWhiteSpace(reason))
        {
            request.Headers.TryAddWithoutValidation(Headers.Reason, HeaderText(reason));
        }

        return request;
    }

    private async Task<T> SendAsync<T>(HttpRequestMessage message, CancellationToken cancellation)
    {
        using var request = message;
        using var response = await AnswerAsync(request, cancellation);
        return JsonSerializer.Deserialize(await response.Content.ReadAsByteArrayAsync(cancellation), ClientJson.Of<T>())
            ?? throw new JsonException($"{request.Method} {request.RequestUri} returned null instead of {typeof(T).Name}.");
    }

    private async Task SendAsync(HttpRequestMessage message, CancellationToken cancellation)
    {
        using var request = message;
        using var response = await AnswerAsync(request, cancellation);
    }

    private async Task<HttpResponseMessage> AnswerAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        Authorize(request, await TokenAsync(cancellation));
        if (_fence is { } fence && request.Method != HttpMethod.Get)
        {
            request.Headers.TryAddWithoutValidation(Headers.Fencing, fence.ToString());
        }

        if (request.Method != HttpMethod.Get && _ifMatch is not null
            && !request.Headers.NonValidated.Contains("If-Match"))
        {
            request.Headers.TryAddWithoutValidation("If-Match", _ifMatch);
        }

        if (_onReceipt is not null && request.Method != HttpMethod.Get)
        {
            request.Headers.TryAddWithoutValidation(Headers.Receipt, "true");
        }

        if (_overrides && request.Method != HttpMethod.Get)
        {
            request.Headers.TryAddWithoutValidation(Headers.Override, "true");
        }

        if (PointInTime is { } time)
        {
            request.RequestUri = Archived(request, time);
        }

        if (_region is not null)
        {
            request.RequestUri = new Uri(WithQuery(request.RequestUri!.OriginalString, ("region", _region)), UriKind.RelativeOrAbsolute);
        }

        if (http.BaseAddress is { AbsolutePath.Length: > 1 } gateway && request.RequestUri is { IsAbsoluteUri: false } route)
        {
            request.RequestUri = Routes.At(gateway, route.OriginalString);
        }

        var (method, hadToken) = (request.Method, (request.Headers.Authorization ?? http.DefaultRequestHeaders.Authorization) is not null);
        var response = await SendAuthorizedAsync(request, cancellation);
        if (Redirects.ErrorOf(response, method, hadToken) is { } redirected)
        {
            response.Dispose();
            throw redirected;
        }

        if (_onReceipt is not null && response.Headers.TryGetValues(Headers.Receipt, out var receipts))
        {
            _onReceipt(receipts.First());
        }

        if (response.IsSuccessStatusCode && !response.Headers.Contains(Headers.Approval))
        {
            return response;
        }

        using (response)
        {
            throw new QuorateException(response.IsSuccessStatusCode ? await ReadApprovalAsync(response, cancellation) : await ReadProblemAsync(response, cancellation))
            {
                AwaitsNewToken = _tokens is not null && response.StatusCode == HttpStatusCode.Unauthorized,
            };
        }
    }

    private static async Task<Problem> ReadApprovalAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        var approval = (await response.Content.ReadFromJsonAsync(ClientJson.Of<ApprovalView>(), cancellation))!;
        return QuorateException.ProblemOf(
            (int)response.StatusCode,
                "Approval is required", $"Another user must grant approval {approval.Id} by {approval.ExpiresAt:HH:mm} UTC. Then send the request again.",
            QuorateException.ApprovalNeeded);
    }

    /// <summary>Something between client and gateway may answer with no problem details; its status still becomes a problem.</summary>
    internal static async Task<Problem> ReadProblemAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        var body = await response.Content.ReadAsStringAsync(cancellation);
        try
        {
            if (JsonSerializer.Deserialize(body, ClientJson.Of<Problem>()) is { Code: not null } problem)
            {
                return problem;
            }
        }
        catch (JsonException)
        {
            // Not JSON: what was said is kept as the detail below.
        }

        var code = response.StatusCode == HttpStatusCode.NotFound ? ErrorCodes.NotFound : ErrorCodes.Internal;
        var title = response.ReasonPhrase ?? response.StatusCode.ToString();
        var detail = body.Length == 0 ? title : body[..Math.Min(body.Length, MaxErrorBodyChars)];
        return QuorateException.ProblemOf((int)response.StatusCode, title, detail, code);
    }

    /// <summary>
    /// A header carries Latin letters only, so other text goes as its UTF-8 bytes, percent-encoded; line breaks never pass. So does
    /// text with a percent sign, which the gateway would take for the beginning of an escape.
    /// </summary>
    private static string HeaderText(string text) =>
        text.All(c => c is >= ' ' and <= '~' and not '%') ? text : Uri.EscapeDataString(text);

    internal static string WithQuery(string path, params ReadOnlySpan<(string Name, string? Value)> parameters)
    {
        var result = new StringBuilder(path);
        var separator = path.Contains('?') ? '&' : '?';
        foreach (var (name, value) in parameters)
        {
            if (string.IsNullOrEmpty(value))
            {
                continue;
            }

            SentValues.Require(value, name);
            result.Append(separator).Append(name).Append('=').Append(Uri.EscapeDataString(value));
            separator = '&';
        }

        return result.ToString();
    }
}
