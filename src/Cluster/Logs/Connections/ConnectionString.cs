using System.Globalization;
using System.Net.Security;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Quorate.Common.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Logs.Connections;

/// <summary>
/// How a Redis, a Kafka or an etcd is reached: <c>kind://[user:password@]host[:port][,host…][/path][?option=value&amp;…]</c>, each part percent-encoded.
/// Its text never has the password.
/// </summary>
public sealed partial class ConnectionString
{
    public const string Redis = "redis";
    public const string Kafka = "kafka";
    public const string Etcd = "etcd";

    private const long MaxDormantMs = 100_000 * TimeSpan.MillisecondsPerDay;

    private static readonly string[] Files = ["ca", "cert", "key"];
    private static readonly string[] Flags = ["tls", "unsafe", "compact"];
    private static readonly string[] Common = ["tls", .. Files, "allow", "payloads", "dormant"];

    /// <summary>A closed set: Kafka's library has options that run programs.</summary>
    private static readonly Dictionary<string, (int Port, string[] Options)> Kinds = new()
    {
        [Redis] = (6379,
            [.. Common, "locks", "queues", "jobs", "results", "master", "sentinelPassword"]),
        [Kafka] = (9092, [.. Common, "sasl", "version", "groups", "partitioner", "unsafe", .. KafkaServiceOptions()]),
        [Etcd] = (2379, [.. Common, "locks", "patroni", "unsafe", "compact"]),
    };

    private readonly ILookup<string, string> _options;

    private ConnectionString(GroupCollection parts)
    {
        (Kind, WithSecrets) = (parts["kind"].Value, parts[0].Value);
        (User, Password, Path) = (Part("user"), Part("password"), Part("path"));
        Hosts = [.. parts["host"].Captures.Select(host => host.Value.LastIndexOf(':') > host.Value.LastIndexOf(']') ? host.Value : $"{host.Value}:{Kinds[Kind].Port}")];
        _options = parts["query"].Value.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=', 2)).ToLookup(pair => pair[0], pair => pair.ElementAtOrDefault(1) ?? "");
        UsesTls = parts["secure"].Success || Has("tls") || Files.Any(_options.Contains);

        string? Part(string name) => parts[name].Length > 0 ? Uri.UnescapeDataString(parts[name].Value) : null;
    }

    public string Kind { get; }

    /// <summary>Each as <c>host:port</c>.</summary>
    public IReadOnlyList<string> Hosts { get; }

    public string? User { get; }

    public string? Password { get; }

    /// <summary>A database of Redis, a topic, or a prefix of keys.</summary>
    public string? Path { get; }

    public bool UsesTls { get; }

    /// <summary>
    /// Whether the hosts are the demo's mock brokers. No option sets this, so a real system cannot be taken for them.
    /// </summary>
    internal bool IsSimulated { get; set; }

    /// <summary>The whole connection string, for passing it to a child process over a pipe.</summary>
    internal string WithSecrets { get; }

    /// <summary>The option <c>dormant</c>: zero for <c>off</c>, and null if it is absent or invalid.</summary>
    internal TimeSpan? DormantAfter
    {
        get
        {
            if (this["dormant"] == "off")
            {
                return TimeSpan.Zero;
            }

            var milliseconds = Quantity.Duration(this["dormant"] ?? "");
            return milliseconds is >= 1000 and <= MaxDormantMs ? TimeSpan.FromMilliseconds((double)milliseconds) : null;
        }
    }

    public string? this[string option] => _options[option].Select(Uri.UnescapeDataString).LastOrDefault();

    /// <exception cref="FormatException">The message goes on from the name of the setting, and has no password.</exception>
    public static ConnectionString Parse(string text)
    {
        var parsed = Form().Match(text.Trim()) is { Success: true } match
            ? new ConnectionString(match.Groups)
            : throw new FormatException(
                "must be redis://, kafka:// or etcd:// followed by [user:password@]host:port[,host:port][/path][?option=value], each part percent-encoded");
        return parsed.Problems().FirstOrDefault() is { } problem ? throw new FormatException(problem) : parsed;
    }

    /// <summary>Why this process cannot connect to Kafka; null if it can.</summary>
    public static string? KafkaPlatformError =>
        OperatingSystem.IsWindows() && RuntimeInformation.ProcessArchitecture == Architecture.Arm64
            ? "Kafka's client library does not exist for Windows on Arm. Run this program with the x64 .NET runtime."
            : null;

    /// <summary>Whether others must not see a text, be it valid or not.</summary>
    public static bool HasSecret(string? text) => text is not null
        && (text.Contains('@') || text.Contains("password", StringComparison.OrdinalIgnoreCase) || EncodedUserInfo().IsMatch(text));

    public bool Has(string flag) => this[flag] == "true";

    /// <summary>The values of an option that has several, with commas between.</summary>
    public string[] List(string option, params string[] otherwise) =>
        _options.Contains(option) ? [.. _options[option].SelectMany(values => values.Split(',', StringSplitOptions.RemoveEmptyEntries)).Select(Uri.UnescapeDataString)] : otherwise;

    /// <summary>Trusts the authorities of <c>ca</c>, or else those of the machine, and shows the certificate of <c>cert</c>. The files are read each time.</summary>
    public SslClientAuthenticationOptions Tls(string? host = null) => TlsOf(host, this["ca"], this["cert"], this["key"]);

    private static SslClientAuthenticationOptions TlsOf(string? host, string? authorities, string? own, string? key)
    {
        var tls = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            ClientCertificates = own is null ? null : [Certificates.LoadFiles(own, key)],
        };
        if (authorities is not null)
        {
            tls.CertificateChainPolicy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            tls.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(authorities);
        }

        return tls;
    }

    public override string ToString() => $"{Kind}{(UsesTls ? "s" : "")}://{string.Join(',', Hosts)}{(Path is null ? "" : "/" + Path)}";

    private IEnumerable<string> Problems() =>
    [
        .. Hosts.Where(host => !Uri.TryCreate($"tcp://{host}", UriKind.Absolute, out var uri) || uri.Port < 1).Select(_ => "must have ports from 1 to 65535"),
        .. _options.Select(option => option.Key).Except(Kinds[Kind].Options)
            .Select(option => $"has the unknown option '{option}'. The options for {Kind} are {string.Join(", ", Kinds[Kind].Options)}"),
        .. Flags.Where(flag => this[flag] is not (null or "true" or "false")).Select(flag => $"must set '{flag}' to true or false"),
        .. new[]
        {
            this["sasl"] is null or "plain" or "scram-sha-256" or "scram-sha-512" or OAuthBearer ? null
                : "must set 'sasl' to plain, scram-sha-256, scram-sha-512 or oauthbearer",
            _options["payloads"].ToList() is [] or ["open" or "granted" or "none"] ? null : "must set 'payloads' once, to open, granted or none",
            this["dormant"] is null || DormantAfter is not null ? null
                : "must set 'dormant' to off, or to a duration of at least 1s, such as 1d",
            this["partitioner"] is null or "murmur2" or "crc32" or "fnv1a" ? null : "must set 'partitioner' to murmur2, crc32 or fnv1a",
            this["version"] is null || Version.TryParse(this["version"], out _) ? null : "must set 'version' to a Kafka version such as 0.9.0.1",
            List("jobs").All(entry => entry.Split(':', 2) is ["bullmq" or "bull" or "sidekiq" or "celery" or "rq" or "hangfire", not ""]) ? null
                : "must set 'jobs' to entries of the form library:prefix, where the library is bullmq, bull, sidekiq, celery, rq or hangfire",
            ushort.TryParse(this["results"]?.Split(':')[0] ?? "0", NumberStyles.None, null, out _) ? null
                : "must set 'results' to a database number, which a colon and a key prefix can follow",
            Kind == Redis || User is null == Password is null ? null : "must have both a user and a password, or neither",
            Kind != Redis || Path is null || ushort.TryParse(Path, NumberStyles.None, null, out _) ? null : "must have a database number as its path",
            TlsProblem(() => Tls(), "'ca'", "'ca', 'cert' or 'key'"),
            RegistryProblem(),
            OAuthProblem(),
        }.OfType<string>(),
    ];

    private static string? TlsProblem(Func<SslClientAuthenticationOptions> read, string ca, string files)
    {
        try
        {
            return read().CertificateChainPolicy is { CustomTrustStore: [] } ? $"has a {ca} file that contains no certificate" : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            return $"has a {files} file that cannot be used: {error.Message.TrimEnd('.')}";
        }
    }

    [GeneratedRegex(
        @"^(?<kind>redis|kafka|etcd)(?<secure>s)?://((?<user>[^:@/?]*)(:(?<password>[^@/?]*))?@)?"
        + @"((?<host>(?>[\w.-]+|\[[0-9a-fA-F:]+\])(?>:[0-9]+)?)(,|(?=[/?]|$)))+"
        + @"(/(?<path>[^?@]*))?(\?(?<query>(?>(?<=[?&])registry=https?://[^@&/]*@|[^@])*))?$")]
    private static partial Regex Form();
}
