using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Quorate.Server.Security.Access;

/// <summary>
/// A provider's metadata and signing keys. The library's own manager fetches a new key only after it has rejected a
/// token, and hides a failed fetch.
/// </summary>
internal sealed class ProviderKeys : BaseConfigurationManager, IConfigurationManager<OpenIdConnectConfiguration>
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>A key that the provider has withdrawn stays valid for about this long.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(1);

    private static readonly JsonWebTokenHandler Tokens = new();

    private readonly HttpDocumentRetriever _documents;
    private readonly SharedFetch<OpenIdConnectConfiguration> _fetch;
    private volatile OpenIdConnectConfiguration? _current;
    private long _refreshAtMs;

    public ProviderKeys(Uri authority, TimeSpan timeout)
    {
        var http = new HttpClient { Timeout = timeout, MaxResponseContentBufferSize = 10 << 20 };
        http.DefaultRequestHeaders.UserAgent.ParseAdd("Quorate");
        _documents = new(http) { RequireHttps = !authority.IsLoopback };
        _fetch = new(Pause, FetchAsync);
        MetadataAddress = authority.OriginalString.TrimEnd('/') + "/.well-known/openid-configuration";
        UseLastKnownGoodConfiguration = false;
    }

    /// <summary>Fetches the keys if this provider may have signed a token with a new one. Throws if that fails.</summary>
    public async Task PrepareForAsync(JsonWebToken token, CancellationToken cancel)
    {
        var current = _current;
        if (current is null || (token.Issuer == current.Issuer && !await VerifiesAsync(current, token)))
        {
            await _fetch.NextAsync().WaitAsync(cancel);
        }
    }

    public async Task<OpenIdConnectConfiguration> GetConfigurationAsync(CancellationToken cancel)
    {
        if (_current is not { } current)
        {
            return await _fetch.NextAsync().WaitAsync(cancel);
        }

        if (Environment.TickCount64 > Volatile.Read(ref _refreshAtMs))
        {
            _ = _fetch.NextAsync();
        }

        return current;
    }

    public override async Task<BaseConfiguration> GetBaseConfigurationAsync(CancellationToken cancel) =>
        await GetConfigurationAsync(cancel);

    /// <summary>The library calls this for an invalid signature or issuer.</summary>
    public override void RequestRefresh() => _ = _fetch.NextAsync();

    /// <summary>
    /// Checks only the signature; the handler validates the token afterwards. The key id does not suffice, because a
    /// new key can have none, or that of its predecessor.
    /// </summary>
    private static async Task<bool> VerifiesAsync(OpenIdConnectConfiguration known, JsonWebToken token)
    {
        var signatureOnly = new TokenValidationParameters
        {
            IssuerSigningKeys = known.SigningKeys,
            ValidateIssuer = false,
            ValidateAudience = false,
            ValidateLifetime = false,
        };
        var result = await Tokens.ValidateTokenAsync(token, signatureOnly);
        return result.IsValid;
    }

    private async Task<OpenIdConnectConfiguration> FetchAsync()
    {
        var fetched = await OpenIdConnectConfigurationRetriever.GetAsync(MetadataAddress, _documents, default);
        Volatile.Write(ref _refreshAtMs, Environment.TickCount64 + (long)MaxAge.TotalMilliseconds);
        _current = fetched;
        return fetched;
    }
}
