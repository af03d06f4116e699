using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using MimeKit;

namespace Quorate.Gateway.Operations.Notifications;

/// <summary>Where a channel delivers, with its options. Options follow <c>?</c> for mail. For HTTP they follow <c>#</c>, which is never sent.</summary>
internal sealed partial class ChannelAddress
{
    public const string TlsRequired = "required";
    public const string TlsUnverified = "unverified";
    public const string TlsNone = "none";

    private const string RoutingKeyOption = "routingKey";

    private static readonly string[] HttpKinds =
    [
        AlertChannelKinds.Chat, AlertChannelKinds.Teams, AlertChannelKinds.Webhook, AlertChannelKinds.GroupedWebhook,
        AlertChannelKinds.Alertmanager, AlertChannelKinds.PagerDuty,
    ];

    private static readonly string[] OAuthOptions = ["tokenEndpoint", "clientId", "clientSecret", "scope", "tokenCa"];

    private readonly ILookup<string, string> _options;
    private readonly string _kind;

    private ChannelAddress(Uri url, string kind)
    {
        Url = url;
        _kind = kind;
        _options = (IsMail ? url.Query : url.Fragment).TrimStart('?', '#').Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(option => option.Split('=', 2))
            .ToLookup(option => option[0], option => option.ElementAtOrDefault(1) ?? "", StringComparer.OrdinalIgnoreCase);
    }

    public Uri Url { get; }

    public bool IsMail => _kind == AlertChannelKinds.Mail;

    public string? RoutingKey => Option(RoutingKeyOption);

    public string? BasicCredentials => Url.UserInfo.Length == 0 ? null : Base64(Uri.UnescapeDataString(Url.UserInfo));

    public string? Tls => Option("tls");

    public bool UsesOAuth => Array.Exists(OAuthOptions[..3], _options.Contains);

    public bool HasCredentials => Url.UserInfo.Length > 0 || UsesOAuth;

    public InternetAddressList From => Mailboxes("from");

    public InternetAddressList To => Mailboxes("to");

    public static bool IsKind(string? kind) => kind == AlertChannelKinds.Mail || HttpKinds.Contains(kind);

    public static string KindRule => $"must be {string.Join(", ", HttpKinds)} or {AlertChannelKinds.Mail}";

    /// <exception cref="FormatException">The message continues "The address", and does not repeat the address, which can contain secrets.</exception>
    public static ChannelAddress Parse(string kind, string text)
    {
        var isMail = kind == AlertChannelKinds.Mail;
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Host.Length == 0
            || !(isMail ? url.Scheme is "smtp" or "smtps" : url.Scheme is "http" or "https"))
        {
            throw new FormatException(kind switch
            {
                AlertChannelKinds.Mail =>
                    "must have the form smtp://host?from=…&to=… or smtps://…, with special characters of a password percent-encoded",
                AlertChannelKinds.PagerDuty => $"must have the form https://events.pagerduty.com/v2/enqueue#{RoutingKeyOption}=…",
                _ => "must be an http:// or https:// URL",
            });
        }

        var address = new ChannelAddress(url, kind);
        _ = address.Trust();
        if (isMail)
        {
            address.CheckMail();
        }

        if (kind == AlertChannelKinds.PagerDuty)
        {
            address.CheckPagerDuty();
        }

        return address;
    }

    /// <summary>Released channel files can have options without a meaning, so only the API rejects these.</summary>
    /// <exception cref="FormatException">As for <see cref="Parse"/>.</exception>
    public void RejectUnknownOptions()
    {
        string[] known = _kind switch
        {
            AlertChannelKinds.Mail => ["from", "to", "ca", "tls", .. UsesOAuth ? OAuthOptions : OAuthOptions[..3]],
            AlertChannelKinds.PagerDuty => [RoutingKeyOption, "ca"],
            _ => ["ca"],
        };
        if (_options.Any(option => !known.Contains(option.Key, StringComparer.OrdinalIgnoreCase)) || (IsMail && Url.Fragment.Length > 0))
        {
            throw new FormatException($"has an unknown option. The options after '{(IsMail ? '?' : '#')}' are: {string.Join(", ", known)}");
        }
    }

    /// <summary>Trusts only the CA in the file of the option <c>ca</c>; null without it. The file is read each time, so that the CA can be rotated.</summary>
    /// <exception cref="FormatException">As for <see cref="Parse"/>.</exception>
    public X509ChainPolicy? Trust(string option = "ca")
    {
        if (Option(option) is not { } file)
        {
            return null;
        }

        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        try
        {
            // A device has no length, and might never end.
            if (new FileInfo(file) is { Exists: true, Length: > 0 and <= 1 << 20 })
            {
                policy.CustomTrustStore.ImportFromPemFile(file);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            // Reported below.
        }

        return policy.CustomTrustStore.Count > 0 ? policy : throw new FormatException($"has a '{option}' that is not a readable PEM file with a certificate");
    }

    public string? Option(string name) => _options[name].LastOrDefault() is { } value ? Uri.UnescapeDataString(value) : null;

    /// <summary>The parts of the address that can be secret, in the forms in which a receiver can repeat them.</summary>
    public List<string> Secrets()
    {
        var login = Url.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString).ToList();
        List<string?> secrets = [login[^1], Base64(login[^1]), BasicCredentials, RoutingKey, Option("clientSecret")];
        if (IsMail)
        {
            // The argument of AUTH PLAIN.
            secrets.Add(Base64($"\0{login[0]}\0{login[^1]}"));
        }
        else
        {
            // A webhook's URL is its credential. Short words such as "hooks" stay readable on their own.
            var parts = Url.PathAndQuery.Split('/', '?', '&', '=')
                .Where(part => part.Length >= 8 || (part.Length >= 4 && !part.All(char.IsAsciiLetterLower)));
            secrets.AddRange([Url.PathAndQuery, Url.AbsolutePath, .. parts]);
        }

        return
        [
            .. secrets.OfType<string>().Where(secret => secret.Length >= 3)
                .SelectMany(secret => new[] { secret, Uri.UnescapeDataString(secret), Uri.EscapeDataString(secret) }).Distinct(),
        ];
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private void CheckPagerDuty()
    {
        if (RoutingKey is not { Length: PagerDutyEvents.RoutingKeyLength })
        {
            throw new FormatException(
                $"needs '#{RoutingKeyOption}=' with an integration key of {PagerDutyEvents.RoutingKeyLength} characters");
        }

        RejectUnknownOptions();
    }

    private void CheckMail()
    {
        _ = (From.Count, To.Count, Trust("tokenCa"));
        var mistake = Tls switch
        {
            not (null or TlsRequired or TlsUnverified or TlsNone) => $"has a 'tls' other than {TlsRequired}, {TlsUnverified} or {TlsNone}",
            TlsUnverified or TlsNone when HasCredentials => "has a password or a token, which is sent only over verified TLS. Use 'ca' for a private CA",
            TlsUnverified or TlsNone when Option("ca") is not null => $"has both 'ca' and 'tls={Tls}'",
            TlsNone when Url.Scheme == "smtps" => "has both smtps:// and 'tls=none'",
            _ when !UsesOAuth => null,
            _ when Array.Find(OAuthOptions[..3], name => string.IsNullOrEmpty(Option(name))) is { } missing => $"needs '{missing}' for OAuth",
            _ when Url.UserInfo.Contains(':') => "has both a password and OAuth options",
            _ when !Uri.TryCreate(Option("tokenEndpoint"), UriKind.Absolute, out var endpoint)
                || endpoint is not ({ Scheme: "https", UserInfo: "" } or { Scheme: "http", UserInfo: "", IsLoopback: true }) =>
                "has a 'tokenEndpoint' that is not an https:// URL without credentials",
            _ => null,
        };
        if (mistake is not null)
        {
            throw new FormatException(mistake);
        }
    }

    private InternetAddressList Mailboxes(string name) =>
        InternetAddressList.TryParse(Uri.UnescapeDataString(EncodedSpace().Replace(string.Join(',', _options[name]), " ")), out var list)
        && list.Mailboxes.Any()
            ? list
            : throw new FormatException($"needs '{name}' with valid mail addresses, separated by commas");

    /// <summary>A plus sign is literal within a mail address. After a comma and in a display name it is a form-encoded space.</summary>
    [GeneratedRegex(@"(?<=,|%2C)\++|\+(?=[^,@]*(?:<|%3C))", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex EncodedSpace();
}
