using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Serialization;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Authenticates to a registry with a user and password, a fixed bearer token, or tokens from OAuth 2 client credentials.</summary>
internal sealed class RegistryCredentials(ConnectionString address, TimeProvider time)
{
    private const int MaxResponseBytes = 64 << 10;
    private const double DefaultLifetimeSeconds = 60;
    private const double MaxLifetimeSeconds = 3600;

    private readonly string _userInfo = Uri.UnescapeDataString(address.Registry!.UserInfo);
    private readonly string? _fixedToken = address["registryToken"];
    private volatile Issued? _issued;

    /// <summary>What a user must check after a denial.</summary>
    public string Description => this switch
    {
        { _fixedToken: not null } => "the option 'registryToken'",
        _ when address.RegistryTokenEndpoint is not null => "the OAuth client's permissions and the option 'registryScope'",
        _ => "the user and password in the option 'registry'",
    };

    public bool IsAnonymous => _fixedToken is null && _userInfo.Length == 0;

    private string Basic => Convert.ToBase64String(Encoding.UTF8.GetBytes(_userInfo));

    /// <exception cref="RegistryException">The token endpoint did not issue a token.</exception>
    public async Task<AuthenticationHeaderValue?> HeaderAsync(CancellationToken cancel)
    {
        if (_fixedToken is not null)
        {
            return new("Bearer", _fixedToken);
        }

        if (address.RegistryTokenEndpoint is null)
        {
            return IsAnonymous ? null : new("Basic", Basic);
        }

        var issued = _issued;
        if (issued is null || time.GetElapsedTime(issued.At) >= issued.RefreshAfter)
        {
            issued = await RequestTokenAsync(cancel);
            _issued = issued;
        }

        return new("Bearer", issued.Token);
    }

    /// <summary>Makes the next request fetch a new token.</summary>
    public void Discard() => _issued = null;

    /// <summary>Removes the credentials from a text that the registry sent.</summary>
    public string Mask(string text)
    {
        string?[] secrets = [_fixedToken, _issued?.Token, Basic, _userInfo.Split(':', 2)[^1]];
        foreach (var secret in secrets.OfType<string>().Where(secret => secret.Length > 0))
        {
            text = text.Replace(secret, "***", StringComparison.Ordinal);
        }

        return text;
    }

    private async Task<Issued> RequestTokenAsync(CancellationToken cancel)
    {
        var form = new Dictionary<string, string> { ["grant_type"] = "client_credentials" };
        if (address["registryScope"] is { } scope)
        {
            form["scope"] = scope;
        }

        using var http = new HttpClient(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            ConnectCallback = Dialer.ConnectAsync,
            SslOptions = address.RegistryTokenTls(),
        });
        http.MaxResponseContentBufferSize = MaxResponseBytes;
        http.DefaultRequestHeaders.Authorization = new("Basic", Basic);
        try
        {
            using var content = new FormUrlEncodedContent(form);
            using var response = await http.PostAsync(address.RegistryTokenEndpoint, content, cancel);
            var body = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<TokenResponse>(cancel);
            if (body?.Token is not { } token || !ConnectionString.IsBearerToken(token))
            {
                throw new RegistryException("The response of 'registryTokenEndpoint' has no valid access token.");
            }

            var lifetime = Math.Clamp(body.LifetimeSeconds ?? DefaultLifetimeSeconds, 0, MaxLifetimeSeconds);
            return new(token, time.GetTimestamp(), TimeSpan.FromSeconds(lifetime / 2));
        }
        catch (Exception error) when (error is HttpRequestException or JsonException)
        {
            throw new RegistryException($"The request to 'registryTokenEndpoint' failed. {error.Message}");
        }
    }

    private sealed record Issued(string Token, long At, TimeSpan RefreshAfter);

    private sealed record TokenResponse(
        [property: JsonPropertyName("access_token")] string? Token, [property: JsonPropertyName("expires_in")] double? LifetimeSeconds);
}
