using System.Security.Authentication;

namespace Quorate.Gateway.Operations.Notifications;

/// <summary>The OAuth 2 access token of one mail channel, from the client credentials grant (RFC 6749, section 4.4).</summary>
internal sealed class MailToken
{
    private const int MaxResponseBytes = 64 << 10;
    private const int MaxErrorLength = 300;
    private const int MaxLifetimeSeconds = 3600;
    private const int RenewBeforeSeconds = 60;

    private volatile Tuple<string, DateTimeOffset>? _cached;

    public void Discard() => _cached = null;

    public async Task<string> GetAsync(ChannelAddress address, DateTimeOffset now, CancellationToken cancel)
    {
        if (_cached is var (cached, renewAt) && now < renewAt)
        {
            return cached;
        }

        using var response = await RequestAsync(address, cancel);
        var body = Parse(await response.Content.ReadAsByteArrayAsync(cancel));
        if (!response.IsSuccessStatusCode || body.GetValueOrDefault("access_token") is not [_, ..] token)
        {
            var reason = $"{body.GetValueOrDefault("error")} {body.GetValueOrDefault("error_description")}"
                .Replace(address.Option("clientSecret")!, "…", StringComparison.Ordinal).ReplaceLineEndings(" ").Trim();
            reason = reason.Length == 0 ? "" : $": {reason[..Math.Min(reason.Length, MaxErrorLength)].TrimEnd('.')}";
            var failure = new IOException($"The token endpoint returned no access token (HTTP {(int)response.StatusCode}){reason}.");
            throw RetryAfterException.Wrap(failure, response, now);
        }

        var seconds = long.TryParse(body.GetValueOrDefault("expires_in"), NumberStyles.None, null, out var given) ? Math.Min(given, MaxLifetimeSeconds) : 0;
        _cached = Tuple.Create(token, now.AddSeconds(seconds - RenewBeforeSeconds));
        return token;
    }

    private static async Task<HttpResponseMessage> RequestAsync(ChannelAddress address, CancellationToken cancel)
    {
        using var http = HttpDelivery.CreateClient(address.Trust("tokenCa"));
        http.MaxResponseContentBufferSize = MaxResponseBytes;
        using var form = new FormUrlEncodedContent(new Dictionary<string, string?>
        {
            ["grant_type"] = "client_credentials",
            ["client_id"] = address.Option("clientId"),
            ["client_secret"] = address.Option("clientSecret"),
            ["scope"] = address.Option("scope"),
        }.Where(field => field.Value is not null).Select(field => KeyValuePair.Create(field.Key, field.Value!)));
        try
        {
            return await http.PostAsync(address.Option("tokenEndpoint"), form, cancel);
        }
        catch (HttpRequestException error)
        {
            throw new IOException(
                error.InnerException is AuthenticationException tls
                    ? $"The TLS handshake with the token endpoint failed: {tls.Message.TrimEnd('.')}. For a private CA, add 'tokenCa=' to the address."
                    : $"The request to the token endpoint failed: {error.Message}",
                error);
        }
    }

    /// <returns>The members as strings; none if the body is not a JSON object.</returns>
    private static Dictionary<string, string> Parse(byte[] body)
    {
        try
        {
            return (JsonSerializer.Deserialize<Dictionary<string, JsonElement>>(body) ?? []).ToDictionary(each => each.Key, each => each.Value.ToString());
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
