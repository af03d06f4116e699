using System.Net.Security;
using System.Text.RegularExpressions;

namespace Quorate.Logs.Connections;

// The HTTP services beside a Kafka: its Schema Registry and its OAuth 2 token endpoint.
public sealed partial class ConnectionString
{
    private const string OAuthBearer = "oauthbearer";

    /// <summary>The URL of the Schema Registry, with its credentials. The option is either the URL as it is, or the URL percent-encoded.</summary>
    internal Uri? Registry => HttpUrlOf(_options["registry"].LastOrDefault() is { } literal && literal.Contains('@') ? literal : this["registry"]);

    /// <summary>Issues bearer tokens for the registry. The user and password in <see cref="Registry"/> are then the OAuth client's.</summary>
    internal Uri? RegistryTokenEndpoint => HttpUrlOf(this["registryTokenEndpoint"]);

    internal static bool IsBearerToken(string text) => text.Length > 0 && !text.AsSpan().ContainsAnyExceptInRange('!', '~');

    internal SslClientAuthenticationOptions RegistryTokenTls() => TlsOf(null, this["registryTokenCa"], null, null);

    /// <summary>The files are read each time.</summary>
    internal SslClientAuthenticationOptions RegistryTls() => TlsOf(null, this["registryCa"], this["registryCert"], this["registryKey"]);

    private static string[] RegistryFiles() => ["registryCa", "registryCert", "registryKey"];

    private static string[] OAuthOptions() => ["tokenEndpoint", "tokenCa", "scope", "extensions"];

    private static string[] RegistryOAuthOptions() => ["registryTokenEndpoint", "registryTokenCa", "registryScope"];

    private static string[] KafkaServiceOptions() =>
        ["registry", .. RegistryFiles(), "registryToken", .. RegistryOAuthOptions(), .. OAuthOptions()];

    private static Uri? HttpUrlOf(string? text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", Fragment: "" } && !text!.Any(char.IsControl) ? url : null;

    /// <summary>Matches the secrets of a registry that have no literal <c>@</c>.</summary>
    [GeneratedRegex("registry=[^&]*%40|registryToken=", RegexOptions.IgnoreCase)]
    private static partial Regex EncodedUserInfo();

    /// <summary>The grammar of RFC 7628, which reserves the name <c>auth</c>.</summary>
    [GeneratedRegex(@"^(?!auth=)[A-Za-z]+=[ -~-[,]]+\z")]
    private static partial Regex SaslExtension();

    private string? RegistryProblem() => (Registry, Array.Find(RegistryFiles(), _options.Contains)) switch
    {
        (null or { Query: not "" }, _) when _options.Contains("registry") =>
            "must set 'registry' to one URL of the form http[s]://[user:password@]host[:port][/path], with the user and password percent-encoded",
        ({ UserInfo: [_, ..] user }, _) when !user.Contains(':') => "must have both a user and a password in 'registry', or neither",
        (not { Scheme: "https" }, { } file) => $"has '{file}', which needs an https:// URL in 'registry'",
        _ when this["registryKey"] is not null && this["registryCert"] is null => "has 'registryKey' without 'registryCert'",
        _ => TlsProblem(RegistryTls, "'registryCa'", "'registryCa', 'registryCert' or 'registryKey'") ?? RegistryBearerProblem(),
    };

    private string? RegistryBearerProblem() => (this["registryToken"], Array.Find(RegistryOAuthOptions(), _options.Contains)) switch
    {
        (null, null) => null,
        ({ }, { } option) => $"has both 'registryToken' and '{option}'",
        ({ }, _) when Registry is not { UserInfo: "" } => "has 'registryToken', which needs a URL without a user in 'registry'",
        ({ } token, _) => IsBearerToken(token) ? null : "must set 'registryToken' to a token without spaces, and without the word Bearer",
        _ when RegistryTokenEndpoint is not { UserInfo: "" } =>
            "must set 'registryTokenEndpoint' to an http:// or https:// URL without credentials",
        _ when Registry is not { UserInfo: [_, ..] } =>
            "must have the OAuth client's id and secret as the user and password in 'registry', for 'registryTokenEndpoint'",
        _ when RegistryTokenEndpoint.Scheme == "http" && _options.Contains("registryTokenCa") =>
            "has 'registryTokenCa', which needs an https:// URL in 'registryTokenEndpoint'",
        _ => TlsProblem(RegistryTokenTls, "'registryTokenCa'", "'registryTokenCa'"),
    };

    private string? OAuthProblem() => HttpUrlOf(this["tokenEndpoint"]) switch
    {
        _ when this["sasl"] != OAuthBearer =>
            Array.Find(OAuthOptions(), _options.Contains) is { } option ? $"has '{option}', which needs sasl=oauthbearer" : null,
        _ when User is null => "must have the OAuth client's id and secret as its user and password, for sasl=oauthbearer",
        not { UserInfo: "" } => "must set 'tokenEndpoint' to an http:// or https:// URL without credentials, for sasl=oauthbearer",
        { Scheme: "http" } when this["tokenCa"] is not null => "has 'tokenCa', which needs an https:// URL in 'tokenEndpoint'",
        _ when !List("extensions").SelectMany(list => list.Split(',')).All(SaslExtension().IsMatch) =>
            "must set 'extensions' to name=value pairs, separated by commas, whose names have only letters",
        _ => TlsProblem(() => TlsOf(null, this["tokenCa"], null, null), "'tokenCa'", "'tokenCa'"),
    };
}
