using System.ComponentModel;
using System.Reflection;
using Quorate.Client.Coordination;
using static Quorate.Server.Platform.Hosting.Settings.NumberUnit;

namespace Quorate.Server.Platform.Hosting.Settings;

/// <summary>Every setting of the gateway and the read replica. Parsing, validation, the settings page, help and reference follow from these fields.</summary>
/// <remarks>A category begins a section of the reference. After a change, <c>GeneratedTextTests</c> prints the command that updates both texts.</remarks>
internal static class GatewaySettings
{
    private const string UrlRule = "http:// or https:// with a host and perhaps a port";
    private const long MiB = 1L << 20;
    private const long GiB = 1L << 30;

    private static readonly RegionLimits Limits = new();

    [Category("HTTP")]
    public static readonly ListSetting Urls = new(
        Listeners.UrlsKey, ';',
        "Listen addresses of the API and console. Also `ASPNETCORE_URLS`. "
        + "A non-loopback address [needs TLS](../security/tls.md#serve-callers-on-other-machines).",
        UrlRule, SettingRules.IsListenUrl)
    { Preset = "http://localhost:5080", Option = "--urls" };

    public static readonly ListSetting Http2Urls = new(
        Listeners.Http2UrlsKey, ';', "Additional HTTP/2-only listeners. With `http://`, clients must use prior knowledge.", UrlRule, SettingRules.IsListenUrl);

    public static readonly TextSetting GatewayTls = new(Listeners.TlsKey, null, "[Certificate directory](../security/tls.md) for `https` addresses.");

    public static readonly ListSetting Origins = new(
        "Gateway:AllowedOrigins", ',',
        "[Origins](../security/rbac.md#browser-origins-and-host-names) of the gateway, its proxies and allowed web applications.",
        UrlRule, SettingRules.IsOrigin)
    { AllowsNamedItems = true };

    public static readonly FlagSetting BehindProxy = new(
        GatewayConfiguration.BehindProxyKey, false, "A proxy terminates TLS, and only the proxy can reach the gateway.");

    public static readonly ListSetting Proxies = new(
        "Gateway:Proxies", ',', "Addresses and networks whose [`X-Forwarded-*` headers](../operations/deploy.md#forwarded-headers) are trusted.",
        "addresses or networks such as 10.0.0.0/8", text => SettingRules.Network(text) is not null)
    { Preset = "127.0.0.0/8,::1" };

    public static readonly TextSetting PathBase = new(
        "Gateway:PathBase", null, "A [sub-path](../operations/deploy.md#serve-under-a-sub-path) under which the API and console are also served.",
        SettingRules.PathBaseRule, SettingRules.IsPathBase);

    public static readonly NumberSetting MaxPayloadBytes = new(
        "Gateway:MaxPayloadBytes", Bytes, MiB, 1024, 64 * MiB,
        "Maximum request body. Browser messages to the console can be 12 times as large, so that any storable value can be edited.");

    [Category("Cluster")]
    public static readonly TextSetting DeploymentMode = new(
        Deployment.ModeKey, "Cluster",
        "`Cluster`, `SingleNode` or `P2P`. Setting `Cluster` explicitly "
        + "[grows a single node's directory](../guides/embedding.md#grow-from-one-node-to-a-cluster) into a cluster.");

    public static readonly TextSetting Algorithm = new(
        Deployment.AlgorithmKey, "Raft", "`Raft`, `None` for a single node, `Log` for a log backend, or with `P2P`, `Byzantine` or `PoS` (proof of stake).");

    public static readonly TextSetting DataDirectory = new("Cluster:DataDirectory", "./data", "Directory for all durable data of this process.")
    { Option = "--data" };

    public static readonly NumberSetting EmbeddedNodes = new(
        "Cluster:Embedded:Nodes", Count, 3, 0, ClusterOptions.MaxEmbeddedNodes,
        "Nodes in this process. It is 0 with `Cluster:Members` or `Cluster:Log`. In Byzantine mode: the members of a new cluster, by default 4.")
    { Option = "--nodes" };

    public static readonly ListSetting Members = new("Cluster:Members", ',', "External nodes, each as `id=host:port`.", "id=host:port", SettingRules.IsMember)
    { Option = "--members" };

    public static readonly TextSetting Log = new(
        Secrets.Log, null, "[Log backend](../operations/log-backends.md) in place of nodes: `etcd://host:port/prefix` or `kafka://host:port/topic`.")
    { IsSecret = true };

    public static readonly NumberSetting HeartbeatMs = new("Cluster:HeartbeatMs", Milliseconds, 50, 10, 10_000, "Heartbeat interval.");

    public static readonly TextSetting ElectionTimeoutMs = new(
        "Cluster:ElectionTimeoutMs", "250-500", "Election timeout range, from at least four heartbeats to at most 60s.",
        "two durations such as 250-500 or 1s-2s", text => Quantity.MillisecondRange(text) is not null);

    public static readonly FlagSetting LeaseReads = new(
        "Cluster:LeaseReads", false, "Embedded nodes serve reads from the leader's lease, as with [`--lease-reads`](node-options.md).");

    public static readonly NumberSetting Format = new(
        "Cluster:Format", Count, null, Core.StateMachine.Formats.FormatTable.Floor, int.MaxValue,
        "Holds the log format at this version, so that a [downgrade](../operations/upgrade.md#hold-the-format) stays possible.")
    { Option = "--format", DefaultNote = "None: the format is raised automatically" };

    public static readonly NumberSetting QuotaBytes = new(
        "Cluster:QuotaBytes", Bytes, null, MiB, long.MaxValue, "[State quota](../operations/sizing.md#the-state-quota) of each embedded node.")
    { DefaultNote = "A share of memory" };

    public static readonly ListSetting ClusterSecrets = new(
        "Cluster:Secret", '\n',
        "Secret shared by nodes and gateways, at least 8 characters. Two are valid during [rotation](../security/tls.md#rotate-the-cluster-secret).")
    { IsSecret = true, DefaultNote = "None; random with embedded nodes" };

    public static readonly TextSetting ClusterTls = new("Cluster:Tls", null, "Certificate directory for mTLS to external nodes.");

    [Category("Byzantine mode")]
    public static readonly TextSetting Genesis = new(
        Deployment.GenesisKey, null, "The cluster's [genesis file](../guides/byzantine.md). With it, this process runs one member.")
    { Option = "--genesis", DefaultNote = "None: all members run in this process" };

    public static readonly TextSetting PeerListen = new(
        "Deployment:Listen", "127.0.0.1:7400", "Address on which the member accepts other members: `host:port` or a multiaddress.");

    public static readonly ListSetting PeerAdvertise = new("Deployment:Advertise", ',', "Addresses at which other members reach this one.")
    { DefaultNote = "The listen address" };

    public static readonly ListSetting BootstrapNodes = new(
        "Deployment:BootstrapNodes", ',', "Addresses of other members. One is enough to discover the rest.")
    { Option = "--bootstrap" };

    public static readonly NumberSetting DiscoveryInterval = new(
        "Deployment:DiscoveryInterval", Milliseconds, 30_000, 100, 3_600_000, "Interval at which members exchange addresses.");

    public static readonly NumberSetting RetainedBytes = new(
        "Consensus:RetainedBytes", Bytes, 256 * MiB, MiB, long.MaxValue, "Size of the blocks retained behind a snapshot. Older receipts cannot be fetched.");

    public static readonly TextSetting AnchoringUrl = new(
        Secrets.AnchoringUrl, null, "JSON-RPC endpoint of the EVM chain to which this gateway posts [anchors](../guides/stake-links-anchors.md#anchoring).")
    { IsSecret = true };

    public static readonly NumberSetting AnchoringChainId = new(
        "Anchoring:ChainId", Count, null, 1, long.MaxValue, "Id of that chain. Nothing is posted to an endpoint that reports another id.");

    public static readonly TextSetting AnchoringKeyFile = new(
        "Anchoring:KeyFile", null, "File with the private key of the account that posts and pays for anchors, as 64 hexadecimal digits.");

    public static readonly NumberSetting AnchoringInterval = new("Anchoring:Interval", Milliseconds, 3_600_000, 1000, 86_400_000, "Interval between anchors.");

    public static readonly NumberSetting AnchoringMaxGasPrice = new(
        "Anchoring:MaxGasPriceWei", Count, null, 1, long.MaxValue, "Fee ceiling: the highest gas price that the gateway offers, in wei. Unset: no ceiling.");

    [Category("Authentication")]
    public static readonly TextSetting AuthMode = new(
        GatewayConfiguration.ModeKey, "Tokens", "`None` disables [authentication](../security/rbac.md#authentication), on loopback only.",
        "Tokens or None", text => text is "Tokens" or GatewayConfiguration.None);

    public static readonly FlagSetting SignInLink = new(
        "Auth:SignInLink", null,
        "Print a single-use sign-in link at startup. With `true`, every reader of the log can sign in as `admin`.")
    { DefaultNote = "Only to a terminal" };

    public static readonly NumberSetting AdminTokenTtl = new(
        "Auth:AdminTokenTtl", Milliseconds, null, 3000, 86_400_000,
        "The gateway revokes a new `admin-token` when it stops. After a crash, the token expires within this time. Unset: it is permanent.");

    public static readonly TextSetting OidcAuthority = new("Auth:Oidc:Authority", null, "Issuer URL of the OpenID Connect provider.");
    public static readonly TextSetting OidcClientId = new("Auth:Oidc:ClientId", null, "Client id at the provider.");
    public static readonly TextSetting OidcClientSecret = new("Auth:Oidc:ClientSecret", null, "Client secret at the provider.") { IsSecret = true };
    public static readonly ListSetting OidcScopes = new("Auth:Oidc:Scopes", ' ', "Scopes in addition to `openid profile`.");
    public static readonly TextSetting OidcNameClaim = new("Auth:Oidc:NameClaim", "preferred_username", "Claim with the user's display name.");
    public static readonly TextSetting OidcGroupsClaim = new("Auth:Oidc:GroupsClaim", "groups", "Claim with the user's groups.");
    public static readonly TextSetting OidcSubjectClaim = new("Auth:Oidc:SubjectClaim", "sub", "Claim that identifies the user. Use `oid` with Entra ID.");
    public static readonly TextSetting JwtAuthority = new("Auth:Jwt:Authority", null, "Issuer of accepted JWTs.");
    public static readonly TextSetting JwtAudience = new("Auth:Jwt:Audience", null, "Required audience of a JWT.");
    public static readonly TextSetting JwtNameClaim = new("Auth:Jwt:NameClaim", "sub", "Claim with the service's name.");
    public static readonly TextSetting JwtGroupsClaim = new("Auth:Jwt:GroupsClaim", "groups", "Claim with the service's groups.");
    public static readonly TextSetting JwtSubjectClaim = new("Auth:Jwt:SubjectClaim", "sub", "Claim that identifies the caller. Use `oid` with Entra ID.");

    public static readonly MapSetting Groups = new(
        ProviderConfiguration.Groups, "group", "Roles for members of a provider's group. An array, or a string separated by commas.");

    public static readonly NumberSetting RequestsPerSecond = new(
        "Auth:RequestsPerSecond", Count, 100_000, 1, 10_000_000,
        "Requests and subscriptions per account at this gateway, including denied ones. Public resources have the same limit per address, capped at 1000. "
        + "Probes are exempt. Further requests return 429 `overloaded`.");

    public static readonly NumberSetting FailuresPerMinute = new(
        "Auth:FailuresPerMinute", Count, 60, 1, 10_000_000,
        "Failed authentications per address. Further attempts return 429 `overloaded`, but valid tokens from that address are still accepted. "
        + "Sign-in forms and links are limited to this value plus 600, whatever their outcome.");

    [Category("Approvals and audit")]
    public static readonly ListSetting ApprovalOperations = new("Approvals:Operations", ',', "Operations that [require approval](../security/approvals.md).");

    public static readonly ListSetting ApprovalVoters = new(
        "Approvals:Voters", ',', "Accounts that can approve.") { DefaultNote = "All other permitted accounts" };
    public static readonly NumberSetting ApprovalQuorum = new("Approvals:Quorum", Count, 1, 1, int.MaxValue, "Approvals required.");
    public static readonly NumberSetting AuditMaxBytes = new(
        "Audit:MaxBytes", Bytes, GiB, 1, long.MaxValue, "Maximum size of the [audit log](../security/audit.md).");

    [Category("Read replicas")]
    public static readonly ListSetting Followers = new(
        "Replication:Followers", ',',
        "Up to 8 [read replicas](../operations/read-replicas.md) in this process. They are stored under `followers` in the data directory.",
        "ids of 1 to 64 letters, digits, '.', '_' or '-'", SettingRules.IsId)
    { Option = "--followers", DefaultNote = "None; `reader-1,reader-2` with the demo" };

    public static readonly TextSetting Follow = new(
        "Replication:Follow", null, "Run as a read replica of the gateway at this URL, instead of as a gateway. It must be on the command line.")
    { Option = "--follow", IsForReplica = true };

    public static readonly TextSetting FollowerId = new("Replication:Follower", null, "The id of that replica.") { Option = "--follower", IsForReplica = true };
    public static readonly TextSetting FollowerToken = new("Replication:Token", null, "The token of that replica.") { IsSecret = true, IsForReplica = true };

    [Category("Regions")]
    public static readonly ListSetting EmbeddedRegions = new(
        "Regions:Embedded", ',',
        "Regions in this process, such as `eu,us,ap`. Each has its own cluster in the data directory. The first is the default for requests.")
    { Option = "--regions" };

    public static readonly NumberSetting NodesPerRegion = new(
        "Regions:NodesPerRegion", Count, 1, 1, ClusterOptions.MaxEmbeddedNodes, "Nodes per embedded region.");
    public static readonly TextSetting RegionSelf = new("Regions:Self", null, "The [region](../operations/regions.md) of this process.");
    public static readonly TextSetting RegionListen = new("Regions:Listen", null, "IP address and port for connections from other regions.");
    public static readonly ListSetting RegionPeers = new("Regions:Peers", ',', "The other regions, each as `us=https://host:port`.");

    public static readonly TextSetting RegionTopic = new(
        Secrets.RegionTopic, null, "A [Kafka topic](../operations/regions.md#connect-through-a-kafka-topic) that carries changes instead of direct links.")
    { IsSecret = true };

    public static readonly TextSetting Coordinator = new("Regions:Coordinator", null, "The region that relays changes. It must be the same everywhere.")
    { DefaultNote = "The first embedded region" };

    public static readonly TextSetting RegionTls = new(
        "Regions:Tls", null, "Certificate directory of this region. Required beyond loopback, with `https` in `Regions:Peers`.");

    public static readonly ListSetting RegionSecrets = new(
        "Regions:Secret", '\n', "Secret shared by all regions. Two are valid during rotation.") { IsSecret = true };

    public static readonly NumberSetting ClockBudgetMs = new(
        "Regions:ClockBudgetMs", Milliseconds, Limits.ClockBudgetMs, 100, 3_600_000, "Changes dated further in the future are rejected.");

    public static readonly ShareSetting DeletionGuardShare = new(
        "Regions:DeletionGuardShare", Limits.DeletionGuardShare,
        "Share of a collection that other regions can delete per minute before the [deletion guard](../concepts/regions.md#deletions) holds deletions.");

    public static readonly NumberSetting DeletionGuardMinimum = new(
        "Regions:DeletionGuardMinimum", Count, Limits.DeletionGuardMinimum, 1, 1_000_000, "Deletions that always pass the guard.");

    public static readonly NumberSetting MaxOutbox = new(
        "Regions:MaxOutbox", Count, Limits.MaxOutbox, 1_000, 10_000_000,
        "Maximum unsent changes. Beyond it, document and blob writes return 429 `outbox_full`.");

    [Category("Cache")]
    public static readonly TextSetting Redis = new(
        Secrets.Redis, null, "Redis behind the [cache](../guides/cache.md): `host:port[,password=…]`.") { IsSecret = true };

    public static readonly NumberSetting CacheLocalBytes = new("Cache:LocalBytes", Bytes, 64 * MiB, MiB, 16 * GiB, "Size of this gateway's in-memory layer.");
    public static readonly NumberSetting CacheStalenessMs = new("Cache:StalenessMs", Milliseconds, 1000, 0, 60_000, "Maximum staleness of that layer.");
    public static readonly NumberSetting RedisTimeoutMs = new("Cache:RedisTimeoutMs", Milliseconds, 100, 1, 10_000, "Maximum wait for Redis per request.");

    [Category("History and alerts")]
    public static readonly TextSetting ArchiveConnection = new(Secrets.Archive, null, "PostgreSQL connection string for [history](../operations/history.md).")
    { IsSecret = true, DefaultNote = "None (SQLite)" };

    public static readonly FlagSetting ArchiveEnabled = new("Archive:Enabled", true, "Whether history is recorded.");
    public static readonly NumberSetting ArchiveDays = new("Archive:Days", Days, 30, 1, 3650, "Retention of everything except metric series, in days.");

    public static readonly NumberSetting ArchiveBufferBytes = new(
        "Archive:BufferBytes", Bytes, 256 * MiB, MiB, 64 * GiB, "Size of the on-disk buffer for database outages.");

    public static readonly NumberSetting ArchiveIntervalMs = new(
        "Archive:IntervalMs", Milliseconds, 5000, 100, 60_000, "Interval between writes to the database.");

    public static readonly NumberSetting ArchiveMaxBytes = new(
        "Archive:MaxBytes", Bytes, 2 * GiB, 16 * MiB, 1024 * GiB,
        "Maximum size of the SQLite file. Near it, the oldest history is evicted.");

    public static readonly FlagSetting ArchiveAuditWrites = new("Archive:AuditWrites", false, "Also archive one audit record per ordinary write.");

    public static readonly ListSetting Channels = new(
        Secrets.AlertChannels, '\n', "[Notification channels](../operations/notifications.md).")
    { IsSecret = true };

    public static readonly TextSetting AlertsConsoleUrl = new(
        "Alerts:ConsoleUrl", null, "Address of the console in the links of notifications.", "an http:// or https:// URL without a query",
        text => Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", Query: "", Fragment: "", UserInfo: "" })
    { DefaultNote = "The first allowed origin, or the gateway's own address" };

    public static readonly MapSetting ExternalSystems = new(
        Secrets.Systems, "name",
        "An [attached system](../operations/external-systems.md#add-a-system) to monitor: `redis://`, `kafka://` or `etcd://host:port`.");

    [Category("Console and development")]
    public static readonly TextSetting EnvironmentName = new(
        "Environment:Name", "local", "Text of the environment badge in the console.", "1 to 40 characters", text => text.Length <= 40);

    public static readonly TextSetting EnvironmentColor = new(
        "Environment:Color", "#3b82f6", "Color of that badge.", "a CSS colour name or #rrggbb", SettingRules.IsColor);

    public static readonly FlagSetting FaultInjectionEnabled = new(
        "FaultInjection:Enabled", null, "Enables `/api/v1/lab`, which stops, starts, isolates and reconnects nodes.")
    { DefaultNote = "On with embedded nodes, unless behind a proxy" };

    public static readonly FlagSetting WarmUpConsole = new(
        "Gateway:WarmUpConsole", true, "Renders the overview in the background after a start, for a faster first visit.");

    public static readonly FlagSetting DemoEnabled = new(
        "Demo:Enabled", false, "Runs a sample workload under `demo/`. A new cluster gets the regions `eu` and `us`, unless nodes or regions are set. "
            + "The sample data stays, so give the demo its own `--data`.")
    { Option = "--demo" };

    /// <summary>The fields above, in their order. It must be initialized after them.</summary>
    public static IReadOnlyList<Setting> All { get; } = [.. Fields.Select(declared => (Setting)declared.GetValue(null)!)];

    /// <summary>Every key that may be set: the settings, the files of secrets, and the key that only applications read.</summary>
    public static IReadOnlyList<string> Keys { get; } =
    [
        .. All.Select(setting => setting is MapSetting map ? map.Pattern : setting.Key),
        .. All.Where(setting => setting.IsSecret).Select(setting => Secrets.FileOf(setting.Key)),
        Deployment.GatewayKey,
    ];

    public static IEnumerable<FieldInfo> Fields =>
        typeof(GatewaySettings).GetFields(BindingFlags.Public | BindingFlags.Static).OrderBy(each => each.MetadataToken);

    private static Dictionary<string, Setting> ByKey { get; } = All.ToDictionary(setting => setting.Key, StringComparer.OrdinalIgnoreCase);

    public static Setting? Find(string key) => ByKey.GetValueOrDefault(key);

    /// <summary>The text of any key. A list that was written as an array is joined.</summary>
    public static string? TextOf(IConfiguration configuration, string key) => Find(key) is ListSetting list ? list.Text(configuration) : configuration[key];
}
