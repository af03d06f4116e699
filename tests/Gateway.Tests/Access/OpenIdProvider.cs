using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Quorate.Gateway.Tests.Access;

/// <summary>A provider of OpenID Connect on loopback: code flow with PKCE, tokens signed with RS256. Whoever asks is <see cref="Claims"/>.</summary>
internal sealed class OpenIdProvider : IAsyncDisposable
{
    public const string Client = "quorate";
    public const string Secret = "only-the-two-of-us";

    private RsaSecurityKey _key = new(RSA.Create(2048)) { KeyId = "1" };
    private readonly ConcurrentDictionary<string, (string Nonce, string Challenge, string RedirectUri)> _codes = new();
    private readonly WebApplication _app;

    public OpenIdProvider(int port)
    {
        Address = $"http://127.0.0.1:{port}";
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _app = builder.Build();
        _app.Urls.Add(Address);
        _app.MapGet("/.well-known/openid-configuration", () => new Dictionary<string, object>
        {
            ["issuer"] = Address,
            ["authorization_endpoint"] = Address + "/authorize",
            ["token_endpoint"] = Address + "/token",
            ["jwks_uri"] = Address + "/keys",
            ["id_token_signing_alg_values_supported"] = new[] { "RS256" },
        });
        _app.MapGet("/keys", () =>
        {
            var key = JsonWebKeyConverter.ConvertFromRSASecurityKey(_key);
            return new { keys = new[] { new { kty = "RSA", use = "sig", alg = "RS256", kid = key.Kid, n = Base64UrlEncoder.Encode(_key.Rsa.ExportParameters(false).Modulus), e = Base64UrlEncoder.Encode(_key.Rsa.ExportParameters(false).Exponent) } } };
        });
        _app.MapGet("/authorize", (HttpRequest request) =>
        {
            var code = Guid.NewGuid().ToString("N");
            var query = request.Query;
            _codes[code] = (query["nonce"]!, query["code_challenge"]!, query["redirect_uri"]!);
            return query["client_id"] == Client ? Results.Redirect($"{query["redirect_uri"]}?code={code}&state={Uri.EscapeDataString(query["state"]!)}") : Results.BadRequest();
        });
        _app.MapPost("/token", async (HttpRequest request) =>
        {
            var form = await request.ReadFormAsync();
            var isKnown = _codes.TryRemove(form["code"]!, out var asked)
                && (form["client_id"], form["client_secret"], form["redirect_uri"]) == (Client, Secret, asked.RedirectUri)
                && Base64UrlEncoder.Encode(SHA256.HashData(Encoding.ASCII.GetBytes(form["code_verifier"]!))) == asked.Challenge;
            return isKnown
                ? Results.Json(new { id_token = Sign(Client, Claims.Append(new("nonce", asked.Nonce))), access_token = "for nobody", token_type = "Bearer", expires_in = 60 })
                : Results.Json(new { error = "invalid_grant" }, statusCode: 400);
        });
    }

    public string Address { get; }

    public Dictionary<string, object> Claims { get; } = new() { ["sub"] = "1", ["preferred_username"] = "ada", ["groups"] = new[] { "shop", "others" } };

    public Task StartAsync() => _app.StartAsync();

    public void RotateKey(string? keyId) => _key = new(RSA.Create(2048)) { KeyId = keyId };

    /// <summary>A JWT of this issuer.</summary>
    /// <param name="key">Null: its own.</param>
    public string Sign(string audience, IEnumerable<KeyValuePair<string, object>> claims, DateTime? expires = null, RsaSecurityKey? key = null) => new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
    {
        Issuer = Address,
        Audience = audience,
        Claims = new Dictionary<string, object>(claims),
        IssuedAt = DateTime.UtcNow.AddHours(-1),
        NotBefore = DateTime.UtcNow.AddHours(-1),
        Expires = expires ?? DateTime.UtcNow.AddMinutes(1),
        SigningCredentials = new SigningCredentials(key ?? _key, SecurityAlgorithms.RsaSha256),
    });

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _key.Rsa.Dispose();
    }
}
