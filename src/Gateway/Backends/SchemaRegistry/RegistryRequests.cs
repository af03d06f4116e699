using System.Net;
using System.Security.Authentication;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>A failed request to the registry or its token endpoint. The message contains no credentials.</summary>
internal sealed class RegistryException(string message) : Exception(message)
{
    public TimeSpan Pause { get; init; }
}

/// <summary>The HTTP requests of one lookup. Lookups are rare, and a new client reads rotated certificates.</summary>
internal sealed class RegistryRequests(ConnectionString address, RegistryCredentials credentials, CancellationToken cancel) : IDisposable
{
    /// <summary>A schema is a string in the response, so its quotes and line breaks are escaped.</summary>
    private const int MaxResponseBytes = 2 * SchemaSize.Max;

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        ConnectCallback = Dialer.ConnectAsync,
        SslOptions = address.RegistryTls(),
    })
    {
        MaxResponseContentBufferSize = MaxResponseBytes,
    };

    public static RegistryException Unrecognized() => new("Its response is not a schema. Check the URL in the option 'registry'.");

    /// <param name="skipDenied">Treats HTTP 403 as not found. A registry can deny a subject and still allow the id.</param>
    /// <returns>Null if the registry reports that it has no such subject, version or schema.</returns>
    /// <exception cref="RegistryException">Any other failure.</exception>
    public async Task<T?> FindAsync<T>(string path, string query, bool skipDenied = false)
        where T : class
    {
        var root = address.Registry!.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/');
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{root}/{path}?{query}".TrimEnd('?'));
        request.Headers.Accept.ParseAdd("application/vnd.schemaregistry.v1+json, application/json");
        request.Headers.Authorization = await credentials.HeaderAsync(cancel);
        try
        {
            using var response = await _http.SendAsync(request, cancel);
            var body = await response.Content.ReadAsByteArrayAsync(cancel);
            if (response.IsSuccessStatusCode)
            {
                return Parse<T>(body) ?? throw Unrecognized();
            }

            var error = Parse<ErrorBody>(body);
            var isMissing = response.StatusCode == HttpStatusCode.NotFound && error?.Code is >= 40400 and <= 40499;
            var isSkipped = skipDenied && response.StatusCode == HttpStatusCode.Forbidden;
            return isMissing || isSkipped ? null : throw Failure(response, error?.Message);
        }
        catch (HttpRequestException error)
        {
            throw new RegistryException(error.InnerException is AuthenticationException tls
                ? $"The TLS handshake failed. For a private CA, set the option 'registryCa'. {tls.Message}"
                : error.Message);
        }
    }

    public void Dispose() => _http.Dispose();

    private static T? Parse<T>(byte[] body)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize<T>(new MemoryStream(body), JsonSerializerOptions.Web);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static TimeSpan PauseOf(HttpResponseMessage response)
    {
        var retry = response.Headers.RetryAfter;
        var requested = retry?.Delta ?? retry?.Date - (response.Headers.Date ?? RealTime.Clock.GetUtcNow());
        return requested ?? (response.StatusCode == HttpStatusCode.TooManyRequests ? SchemaCache.RetryAfter : TimeSpan.Zero);
    }

    private RegistryException Failure(HttpResponseMessage response, string? reason)
    {
        var status = (int)response.StatusCode;
        var summary = status switch
        {
            401 => $"It denied access (HTTP 401). Check {credentials.Description}.",
            403 => "It denied access (HTTP 403). Check that the subject exists, and that the gateway may read it.",
            404 => "It responded with HTTP 404, but not as a Schema Registry does. Check the URL in the option 'registry'.",
            _ => $"It responded with HTTP {status}.",
        };
        var message = string.IsNullOrWhiteSpace(reason) ? summary : $"{summary} Its reason: {credentials.Mask(reason)}";
        if (status == 401)
        {
            credentials.Discard();
        }

        return new(message) { Pause = PauseOf(response) };
    }

    private sealed record ErrorBody([property: System.Text.Json.Serialization.JsonPropertyName("error_code")] int? Code, string? Message);
}
