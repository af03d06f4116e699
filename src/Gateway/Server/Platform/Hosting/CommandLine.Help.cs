// Generated from GatewaySettings: UPDATE_REFERENCE=1 dotnet test tests/Gateway.Tests --filter Generated
namespace Quorate.Server.Platform.Hosting;

public static partial class CommandLine
{
    public const string Help = """
        Quorate gateway: REST, live feed and console, by default with a three-node cluster inside.

        Usage: dotnet run --project src/Gateway -- [options]

          --urls VALUE                    Listen addresses of the API and console. Also ASPNETCORE_URLS. A non-loopback address
                                          needs TLS. List (;). Default: http://localhost:5080
          --data VALUE                    Directory for all durable data of this process. Default: ./data
          --nodes VALUE                   Nodes in this process. It is 0 with Cluster:Members or Cluster:Log. In Byzantine mode:
                                          the members of a new cluster, by default 4. 0 to 9. Default: 3
          --members VALUE                 External nodes, each as id=host:port. List (,).
          --format VALUE                  Holds the log format at this version, so that a downgrade stays possible. 11 or more.
                                          Default: None: the format is raised automatically
          --genesis VALUE                 The cluster's genesis file. With it, this process runs one member. Default: None: all
                                          members run in this process
          --bootstrap VALUE               Addresses of other members. One is enough to discover the rest. List (,).
          --followers VALUE               Up to 8 read replicas in this process. They are stored under followers in the data
                                          directory. List (,). Default: None; reader-1,reader-2 with the demo
          --follow VALUE                  Run as a read replica of the gateway at this URL, instead of as a gateway. It must be
                                          on the command line.
          --follower VALUE                The id of that replica.
          --regions VALUE                 Regions in this process, such as eu,us,ap. Each has its own cluster in the data
                                          directory. The first is the default for requests. List (,).
          --demo                          Runs a sample workload under demo/. A new cluster gets the regions eu and us, unless
                                          nodes or regions are set. The sample data stays, so give the demo its own --data.
                                          Default: false
          --help                          Show this help.

        Give any setting as --Section:Key VALUE, in appsettings.json, or as an environment variable with __ for each colon.
        Sizes and durations take units, such as 1GiB and 30s. A list is a JSON array, or one string with separators.

        HTTP:
          urls                            The same as --urls.
          Gateway:Http2Urls               Additional HTTP/2-only listeners. With http://, clients must use prior knowledge. List
                                          (;).
          Gateway:Tls                     Certificate directory for https addresses.
          Gateway:AllowedOrigins          Origins of the gateway, its proxies and allowed web applications. List (,).
          Gateway:BehindProxy             A proxy terminates TLS, and only the proxy can reach the gateway. Default: false
          Gateway:Proxies                 Addresses and networks whose X-Forwarded-* headers are trusted. List (,). Default:
                                          127.0.0.0/8,::1
          Gateway:PathBase                A sub-path under which the API and console are also served.
          Gateway:MaxPayloadBytes         Maximum request body. Browser messages to the console can be 12 times as large, so
                                          that any storable value can be edited. 1KiB to 64MiB. Default: 1MiB

        Cluster:
          Deployment:Mode                 Cluster, SingleNode or P2P. Setting Cluster explicitly grows a single node's directory
                                          into a cluster. Default: Cluster
          Consensus:Algorithm             Raft, None for a single node, Log for a log backend, or with P2P, Byzantine or PoS
                                          (proof of stake). Default: Raft
          Cluster:DataDirectory           The same as --data.
          Cluster:Embedded:Nodes          The same as --nodes.
          Cluster:Members                 The same as --members.
          Cluster:Log                     Log backend in place of nodes: etcd://host:port/prefix or kafka://host:port/topic.
                                          Cluster:LogFile names a file with the value.
          Cluster:HeartbeatMs             Heartbeat interval. 10ms to 10s. Default: 50ms
          Cluster:ElectionTimeoutMs       Election timeout range, from at least four heartbeats to at most 60s. Default: 250-500
          Cluster:LeaseReads              Embedded nodes serve reads from the leader's lease, as with --lease-reads. Default:
                                          false
          Cluster:Format                  The same as --format.
          Cluster:QuotaBytes              State quota of each embedded node. 1MiB or more. Default: A share of memory
          Cluster:Secret                  Secret shared by nodes and gateways, at least 8 characters. Two are valid during
                                          rotation. List (lines). Cluster:SecretFile names a file with the value. Default: None;
                                          random with embedded nodes
          Cluster:Tls                     Certificate directory for mTLS to external nodes.

        Byzantine mode:
          Consensus:Genesis               The same as --genesis.
          Deployment:Listen               Address on which the member accepts other members: host:port or a multiaddress.
                                          Default: 127.0.0.1:7400
          Deployment:Advertise            Addresses at which other members reach this one. List (,). Default: The listen address
          Deployment:BootstrapNodes       The same as --bootstrap.
          Deployment:DiscoveryInterval    Interval at which members exchange addresses. 100ms to 1h. Default: 30s
          Consensus:RetainedBytes         Size of the blocks retained behind a snapshot. Older receipts cannot be fetched. 1MiB
                                          or more. Default: 256MiB
          Anchoring:Url                   JSON-RPC endpoint of the EVM chain to which this gateway posts anchors.
                                          Anchoring:UrlFile names a file with the value.
          Anchoring:ChainId               Id of that chain. Nothing is posted to an endpoint that reports another id. 1 or more.
          Anchoring:KeyFile               File with the private key of the account that posts and pays for anchors, as 64
                                          hexadecimal digits.
          Anchoring:Interval              Interval between anchors. 1s to 24h. Default: 1h
          Anchoring:MaxGasPriceWei        Fee ceiling: the highest gas price that the gateway offers, in wei. Unset: no ceiling.
                                          1 or more.

        Authentication:
          Auth:Mode                       None disables authentication, on loopback only. Default: Tokens
          Auth:SignInLink                 Print a single-use sign-in link at startup. With true, every reader of the log can
                                          sign in as admin. Default: Only to a terminal
          Auth:AdminTokenTtl              The gateway revokes a new admin-token when it stops. After a crash, the token expires
                                          within this time. Unset: it is permanent. 3s to 24h.
          Auth:Oidc:Authority             Issuer URL of the OpenID Connect provider.
          Auth:Oidc:ClientId              Client id at the provider.
          Auth:Oidc:ClientSecret          Client secret at the provider. Auth:Oidc:ClientSecretFile names a file with the value.
          Auth:Oidc:Scopes                Scopes in addition to openid profile. List (spaces).
          Auth:Oidc:NameClaim             Claim with the user's display name. Default: preferred_username
          Auth:Oidc:GroupsClaim           Claim with the user's groups. Default: groups
          Auth:Oidc:SubjectClaim          Claim that identifies the user. Use oid with Entra ID. Default: sub
          Auth:Jwt:Authority              Issuer of accepted JWTs.
          Auth:Jwt:Audience               Required audience of a JWT.
          Auth:Jwt:NameClaim              Claim with the service's name. Default: sub
          Auth:Jwt:GroupsClaim            Claim with the service's groups. Default: groups
          Auth:Jwt:SubjectClaim           Claim that identifies the caller. Use oid with Entra ID. Default: sub
          Auth:Groups:<group>             Roles for members of a provider's group. An array, or a string separated by commas.
          Auth:RequestsPerSecond          Requests and subscriptions per account at this gateway, including denied ones. Public
                                          resources have the same limit per address, capped at 1000. Probes are exempt. Further
                                          requests return 429 overloaded. 1 to 10000000. Default: 100000
          Auth:FailuresPerMinute          Failed authentications per address. Further attempts return 429 overloaded, but valid
                                          tokens from that address are still accepted. Sign-in forms and links are limited to
                                          this value plus 600, whatever their outcome. 1 to 10000000. Default: 60

        Approvals and audit:
          Approvals:Operations            Operations that require approval. List (,).
          Approvals:Voters                Accounts that can approve. List (,). Default: All other permitted accounts
          Approvals:Quorum                Approvals required. 1 or more. Default: 1
          Audit:MaxBytes                  Maximum size of the audit log. 1 or more. Default: 1GiB

        Read replicas:
          Replication:Followers           The same as --followers.
          Replication:Follow              The same as --follow.
          Replication:Follower            The same as --follower.
          Replication:Token               The token of that replica. Replication:TokenFile names a file with the value.

        Regions:
          Regions:Embedded                The same as --regions.
          Regions:NodesPerRegion          Nodes per embedded region. 1 to 9. Default: 1
          Regions:Self                    The region of this process.
          Regions:Listen                  IP address and port for connections from other regions.
          Regions:Peers                   The other regions, each as us=https://host:port. List (,).
          Regions:Topic                   A Kafka topic that carries changes instead of direct links. Regions:TopicFile names a
                                          file with the value.
          Regions:Coordinator             The region that relays changes. It must be the same everywhere. Default: The first
                                          embedded region
          Regions:Tls                     Certificate directory of this region. Required beyond loopback, with https in
                                          Regions:Peers.
          Regions:Secret                  Secret shared by all regions. Two are valid during rotation. List (lines).
                                          Regions:SecretFile names a file with the value.
          Regions:ClockBudgetMs           Changes dated further in the future are rejected. 100ms to 1h. Default: 10s
          Regions:DeletionGuardShare      Share of a collection that other regions can delete per minute before the deletion
                                          guard holds deletions. Default: 0.5
          Regions:DeletionGuardMinimum    Deletions that always pass the guard. 1 to 1000000. Default: 100
          Regions:MaxOutbox               Maximum unsent changes. Beyond it, document and blob writes return 429 outbox_full.
                                          1000 to 10000000. Default: 1000000

        Cache:
          ConnectionStrings:Redis         Redis behind the cache: host:port[,password=…]. ConnectionStrings:RedisFile names a
                                          file with the value.
          Cache:LocalBytes                Size of this gateway's in-memory layer. 1MiB to 16GiB. Default: 64MiB
          Cache:StalenessMs               Maximum staleness of that layer. 0 to 60s. Default: 1s
          Cache:RedisTimeoutMs            Maximum wait for Redis per request. 1ms to 10s. Default: 100ms

        History and alerts:
          ConnectionStrings:Archive       PostgreSQL connection string for history. ConnectionStrings:ArchiveFile names a file
                                          with the value. Default: None (SQLite)
          Archive:Enabled                 Whether history is recorded. Default: true
          Archive:Days                    Retention of everything except metric series, in days. 1 to 3650. Default: 30
          Archive:BufferBytes             Size of the on-disk buffer for database outages. 1MiB to 64GiB. Default: 256MiB
          Archive:IntervalMs              Interval between writes to the database. 100ms to 60s. Default: 5s
          Archive:MaxBytes                Maximum size of the SQLite file. Near it, the oldest history is evicted. 16MiB to
                                          1TiB. Default: 2GiB
          Archive:AuditWrites             Also archive one audit record per ordinary write. Default: false
          Alerts:Channels                 Notification channels. List (lines). Alerts:ChannelsFile names a file with the value.
          Alerts:ConsoleUrl               Address of the console in the links of notifications. Default: The first allowed
                                          origin, or the gateway's own address
          Systems:<name>                  An attached system to monitor: redis://, kafka:// or etcd://host:port.

        Console and development:
          Environment:Name                Text of the environment badge in the console. Default: local
          Environment:Color               Color of that badge. Default: #3b82f6
          FaultInjection:Enabled          Enables /api/v1/lab, which stops, starts, isolates and reconnects nodes. Default: On
                                          with embedded nodes, unless behind a proxy
          Gateway:WarmUpConsole           Renders the overview in the background after a start, for a faster first visit.
                                          Default: true
          Demo:Enabled                    The same as --demo.
        """;
}
