using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Quorate.Client;
using Quorate.Gateway.Operations.Notifications;
using StackExchange.Redis;

namespace Quorate.Gateway.Tests.CliCommands.Config;

/// <summary>Runs <c>quorate config</c> against gateways that each test has for itself.</summary>
[Trait("Category", "Slow")]
public sealed class ConfigCommandTests
{
    private const string Password = "p@ss/w!rd";
    private const string Hook = "http://127.0.0.1:9/hook-secret";

    [RedisFact]
    public async Task Export_AppliedToAnEmptyGateway_LeavesNoDifference_AndChangedSecretsAreApplied()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("ACL", "SETUSER", "quorate", "on", $">{Password}", ">rotated", "~*", "&*", "+@all");
        await using var source = await Site.StartAsync($"--Systems:fixed=redis://{redis.Address}");
        await using var target = await Site.StartAsync();
        var secrets = $"export SYSTEM_CACHE_PASSWORD='{Password}' CHANNEL_OPS_ADDRESS={Hook}\n";
        File.WriteAllText(source.PathOf("in.yaml"),
            ConfigFileTests.Sample.Replace("://:", "://quorate:").ReplaceLineEndings("\r\n"), Encoding.Unicode);

        var exported = await source.RunAsync($"""
            export REDIS_PASSWORD='{Password}' REDIS_ADDRESS={redis.Address} OPS_URL={Hook}
            quorate config apply in.yaml --reason "$(printf 'from\ngit')" >&2
            quorate config export
            """);

        Assert.Equal($$"""
            systems:
              cache:
                connectionString: redis://quorate:${SYSTEM_CACHE_PASSWORD}@{{redis.Address}}?allow=get
            roles:
              "no":
                grants:
                  - area: keys
                    level: read
                    prefix: "007"
                  - area: locks
                    level: write
                    prefix: orders/
            accounts:
              "007":
                roles:
                  - "no"
                  - viewer
              admin:
                roles:
                  - admin
              zoë:
                roles:
                  - developer:shop/
            views:
              shop:
                systems:
                  - cache
                prefixes:
                  - orders/
            rules:
              deep_queue:
                expression: quorate_queue_messages{state="ready"} > 1000
                forMs: 60000
                severity: warning
                advice: 'Add consumers: see $${RUNBOOK}, 第3章.'
              node_away:
                forMs: 45000
            channels:
              ops:
                kind: webhook
                address: ${CHANNEL_OPS_ADDRESS}
                view: shop
            queues: {}
            workflows: {}

            """, exported.Succeeded());
        Assert.Contains("Not exported: the system fixed comes from the gateway's settings.", exported.Errors);
        Assert.Equal(8, (await source.AuditAsync()).Count(entry => entry.Contains("from git", StringComparison.Ordinal)));

        File.WriteAllText(target.PathOf("out.yaml"), exported.Output);
        var before = await target.RunAsync(secrets + "quorate config diff out.yaml");
        Assert.Equal((1, true), (before.Code, before.Output.EndsWith("Objects that differ: 8.\n", StringComparison.Ordinal)));
        (await target.RunAsync(secrets + "quorate config apply out.yaml")).Succeeded();
        var audited = await target.AuditAsync();
        var repeated = await target.RunAsync(secrets + """
            quorate config export -o json | quorate config diff -
            quorate config apply out.yaml --prune
            quorate config export
            """);
        Assert.Equal($"No differences.\n0 created, 0 updated, 0 deleted, 9 unchanged.\n{exported.Output}", repeated.Succeeded());
        Assert.Equal(audited, await target.AuditAsync());

        var rotated = await target.RunAsync($"""
            export SYSTEM_CACHE_PASSWORD=rotated CHANNEL_OPS_ADDRESS={Hook}2
            quorate config diff out.yaml || quorate config apply out.yaml
            """);
        Assert.Equal("""
            update system cache
              connectionString: the secret differs
            update channel ops
              address: the secret differs
            Objects that differ: 2.
            updated system cache
            updated channel ops
            0 created, 2 updated, 0 deleted, 7 unchanged.

            """, rotated.Succeeded());
        Assert.Equal(Hook + "2", target.Cluster.Service<ChannelStore>().FindAddress("ops"));
        Assert.All([before, rotated],
            outcome => Assert.DoesNotMatch("hook-secret|p@ss|p%40ss|rotated", outcome.Output + outcome.Errors));

        // Another client can encode the same password differently.
        await source.Admin.PutSystemAsync("cache", $"redis://quorate:p%40ss%2fw!rd@{redis.Address}?allow=get");
        (await source.RunAsync(secrets + "quorate config diff -", exported.Output)).Succeeded();

        (await source.ConfigAsync("apply --prune", "systems:\nroles:")).Failed(
            0, "The view shop still names the deleted system cache.", "The account 007 has lost the deleted role no.");
        (await source.Cluster.QuorateAsync("config export")).Failed(0, "The view shop names the system cache, which was removed.");
    }

    [RedisFact]
    public async Task Systems_RoundTripWithEveryPolicy_AndDiffValidatesWithoutConnecting()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("ACL SETUSER quorate on >right ~* &* +@all", "ACL SETUSER default off");
        await using var judge = await ConnectionMultiplexer.ConnectAsync(
            $"{redis.Address},user=quorate,password=right,connectTimeout=60000");
        await using var site = await Site.StartAsync();
        foreach (var policy in (string[])[PayloadPolicies.Open, PayloadPolicies.Granted, PayloadPolicies.None])
        {
            (await site.ConfigAsync("apply", FileOf("right", $"allow=keys,get&payloads={policy}"))).Succeeded();
            (await site.ConfigAsync("diff", FileOf("right", $"payloads={policy}&allow=get,keys"))).Succeeded();
            var exported = (await site.Cluster.QuorateAsync("config export")).Succeeded();
            Assert.All([$"payloads={policy}", "errorTexts: true"], part => Assert.Contains(part, exported));
            var masked = (await site.Admin.GetSystemConnectionAsync("s")).ConnectionString;
            (await site.Cluster.Api.PostAsync($"{Routes.OfSystem("s")}/connection:test", $$"""{"connectionString":"{{masked}}"}""")).Ok();
        }

        foreach (var options in (string[])["payloads=grantd", "allow=create-topic", "alow=get"])
        {
            (await site.ConfigAsync("diff", FileOf("right", options))).Failed(64, "line 2, systems.s.connectionString");
        }

        var wrong = FileOf("wrong", "allow=keys,get&payloads=none");
        await judge.GetDatabase().ExecuteAsync("ACL", "LOG", "RESET");
        Assert.Contains("the secret differs", (await site.ConfigAsync("diff", wrong)).Output);
        Assert.Equal(1, (await site.ConfigAsync("diff", FileOf("wrong", "allow=get"))).Code);
        Assert.Equal(0, (await judge.GetDatabase().ExecuteAsync("ACL", "LOG")).Length);
        (await site.ConfigAsync("apply", wrong)).Failed(64, "line 2, systems.s.connectionString");
        Assert.NotEqual(0, (await judge.GetDatabase().ExecuteAsync("ACL", "LOG")).Length);
        (await site.ConfigAsync("apply", $"systems:\n  s: {{ connectionString: 'redis://127.0.0.1:{FreePort.Next()}' }}")).Failed(69);

        string FileOf(string password, string options) => $$"""
            systems:
              s: { connectionString: "redis://quorate:{{password}}@{{redis.Address}}?{{options}}" }
            channels:
              room: { kind: chat, address: "{{Hook}}", errorTexts: true }
            """;
    }

    [LinuxFact(Needs.Shell)]
    public async Task Apply_WithErrorsThatOnlyTheGatewayFinds_ReportsAllAndWritesNothing()
    {
        await using var site = await Site.StartAsync();
        var audited = await site.AuditAsync();

        (await site.ConfigAsync("apply", $$"""
            roles:
              valid: { grants: [] }
            systems:
              down: { connectionString: "redis://127.0.0.1:{{FreePort.Next()}}" }
              typo: { connectionString: "redis://127.0.0.1:9?alow=get" }
            views:
              far:
                regions: [mars]
            rules:
              mine: { severity: info, advice: Look.,
                expression: no_such_metric > 1 }
            channels:
              a b: { kind: chat, address: "{{Hook}}" }
              ftp: { kind: chat, address: "ftp://127.0.0.1/secret" }
            """)).Failed(
            64, "line 4, systems.down.connectionString: The gateway cannot use", "line 5, systems.typo.connectionString",
            "line 8, views.far.regions", "line 11, rules.mine.expression", "line 13, channels.a b:",
            "line 14, channels.ftp.address");
        (await site.ConfigAsync("diff", """
            roles:
              viewer: { grants: [] }
            accounts:
              a:
                roles:
                  - viewer
                  - veiwer
            rules:
              node_awey: { enabled: no }
            """)).Failed(
                64, "line 2, roles.viewer: This role is built in", "line 7, accounts.a.roles[1]", "line 9, rules.node_awey");

        Assert.Equal(audited, await site.AuditAsync());
        using var notQuorate = new StubHttpServer((_, _) => "<html>");
        Assert.Equal(70, (await site.RunAsync($"quorate config diff - --url {notQuorate.Url}", "roles: {}")).Code);
    }

    [Fact]
    public async Task Prune_DeletesOnlyInTheFilesSections_AndNeverTheCallersAccess()
    {
        await using var site = await Site.StartAsync();
        await site.Admin.PutRoleAsync("deployer", [new(AccessAreas.Everything, AccessLevels.Manage)]);
        await site.Admin.PutRoleAsync("old", []);
        await site.Admin.PutSavedViewAsync("kept", new());
        await site.Admin.UpdateAlertRuleAsync("node_away", new(Enabled: false));
        var reader = await site.SignInAsync("reader", "viewer");
        var ci = await site.SignInAsync("ci", "deployer");
        const string Empty = "roles:\naccounts:\nrules:\n";

        (await site.ConfigAsync("apply --prune", "views:\n  mine: {}", reader))
            .Failed(77, "line 2, views.mine", "line 1, views.kept: --prune cannot delete");
        (await site.ConfigAsync("apply", "accounts:\n  ci: { roles: [viewer] }", ci))
            .Failed(64, "line 2, accounts.ci.roles: You would lose your own permission *:manage");
        (await site.ConfigAsync("apply", "roles:\n  deployer: { grants: [] }", ci))
            .Failed(64, "line 2, roles.deployer.grants: You would lose");
        (await site.ConfigAsync("apply", Empty, ci))
            .Failed(0, "kept without --prune: rule node_away, account reader, role old");
        var pruned = await site.ConfigAsync("apply --prune", Empty, ci);

        Assert.Equal(
            "reset rule node_away\ndeleted account reader\ndeleted role old\n0 created, 0 updated, 3 deleted, 0 unchanged.\n",
            pruned.Succeeded());
        Assert.Equal(["admin", "ci"], (await site.Admin.ListAccountsAsync()).Items.Select(account => account.Name));
        Assert.Single((await site.Admin.ListSavedViewsAsync()).Items);
        (await site.ConfigAsync("diff", Empty, ci)).Failed(0, "The role deployer is not in the file");
    }

    [Fact]
    public async Task Overrides_AreAppliedExportedComparedAndPruned_WithTheRules()
    {
        await using var site = await Site.StartAsync();
        await site.Admin.PutQueueAsync("night batch", new());
        await Eventually.HoldsAsync(() => site.Cluster.Service<Backends.Systems.SystemSet>().HasStored);
        const string Config = """
            rules:
              reader_behind:
                expression: reader.lag_seconds > 600
            overrides:
              dead_letters object night batch:
                threshold: 2.5
                forMs: 0
              jobs_failed object cache/bull:mail:
                expectedErrors:
                  - "550 no such user <*>"
              'jobs_failed prefix cache/bull:':
                enabled: false

            """;

        (await site.ConfigAsync("apply", Config + "  node_away object n1: { threshold: 1 }"))
            .Failed(64, "line 13, overrides.node_away object n1.threshold");
        (await site.ConfigAsync("apply", Config)).Failed(0, "The override jobs_failed prefix cache/bull: matches no object");
        Assert.Equal(Config, (await site.Cluster.QuorateAsync("config export rules")).Output);
        (await site.ConfigAsync("diff", Config)).Failed(0, "matches no object");

        var changed = await site.ConfigAsync("diff", Config.Replace("    threshold: 2.5\n", ""));
        Assert.Equal((1, true), (changed.Code, changed.Output.Contains("threshold: 2.5 -> null")));
        (await site.ConfigAsync("apply", "rules:")).Failed(0, "override dead_letters object night batch");
        (await site.ConfigAsync("apply --prune", "rules:")).Succeeded();
        Assert.Equal("rules: {}\n", (await site.Cluster.QuorateAsync("config export rules")).Output);
    }

    [Fact]
    public async Task Caller_CannotMoveItsOnlyGrant_OrExportRulesThatItSeesInPart()
    {
        await using var site = await Site.StartAsync();
        await site.Admin.PutRoleAsync("a", [new(AccessAreas.Everything, AccessLevels.Manage)]);
        await site.Admin.PutRoleAsync("b", []);
        await site.Admin.PutRoleAsync("alerts", [new(AccessAreas.Cluster, AccessLevels.Manage)]);
        var ci = await site.SignInAsync("ci", "a", "b");
        const string Moved = "roles:\n  a: { grants: [] }\n  b: { grants: [{ area: '*', level: manage }] }";

        (await site.ConfigAsync("apply", Moved, ci)).Failed(64, "line 2, roles.a.grants: You would lose");
        (await site.Cluster.QuorateAsync("config export rules", await site.SignInAsync("sre", "alerts"))).Failed(77, "data:read");
        var reader = await site.SignInAsync("reader", "viewer");
        (await site.Cluster.QuorateAsync("config export rules", reader)).Succeeded();
        (await site.ConfigAsync("diff", "accounts:", reader)).Failed(77, "the section 'accounts'");
    }

    [Fact]
    public async Task Apply_ThatNeedsApprovals_ContinuesAfterEachIsGranted()
    {
        await using var site = await Site.StartAsync();
        var approver = await site.SignInAsync("ben", "admin");
        await using var strict =
            await ClusterFixture.JoinAsync(site.Cluster, "--Auth:Mode=Tokens", "--Approvals:Operations=purgeQueue");
        using var http = new HttpClient { BaseAddress = strict.Address };
        var ben = new QuorateClient(http, approver);
        var anna = await site.SignInAsync("anna", "admin");
        await strict.Cluster.ReadAsync(state => state.AppliedIndex, default);

        Assert.Equal((77, "awaiting_approval not_applied applied"), await ApplyAsync());
        await ben.ApproveAsync(Assert.Single((await ben.ListApprovalsAsync()).Items).Id);
        Assert.Equal((77, "applied awaiting_approval"), await ApplyAsync());
        await ben.ApproveAsync(Assert.Single((await ben.ListApprovalsAsync()).Items).Id);
        Assert.Equal((0, "applied"), await ApplyAsync());

        async Task<(int, string)> ApplyAsync()
        {
            File.WriteAllText(site.PathOf("in.yaml"), "roles: { team: { grants: [] } }\naccounts: { eve: { roles: [team] } }\nviews: { all: {} }");
            var outcome = await strict.QuorateAsync($"config apply '{site.PathOf("in.yaml")}' -o json", anna);
            return (outcome.Code,
                string.Join(' ', JsonNode.Parse(outcome.Output)!["changes"]!.AsArray().Select(change => change!["status"])));
        }
    }

    [LinuxFact(Needs.Shell)]
    public async Task Apply_ThatIsInterrupted_ReportsWhatItChanged()
    {
        await using var site = await Site.StartAsync();
        using var http = new HttpClient { BaseAddress = site.Cluster.Address };
        http.DefaultRequestHeaders.Authorization = new("Bearer", site.Cluster.Token);
        using var ended = new ManualResetEventSlim();

        // The proxy signals the command in place of forwarding its second write.
        using var proxy = new StubHttpServer((context, body) =>
        {
            if (context.Request.RawUrl == Routes.SavedView("b"))
            {
                using var kill = Process.Start("/bin/sh", ["-c", $"kill -TERM {File.ReadAllText(site.PathOf("pid"))}"]);
                ended.Wait(Eventually.Deadline);
                return "";
            }

            using var request = new HttpRequestMessage(new(context.Request.HttpMethod), context.Request.RawUrl);
            request.Content = body == "" ? null : ApiClient.Json(body);
            using var response = http.Send(request);
            return new StreamReader(response.Content.ReadAsStream()).ReadToEnd();
        });
        var outcome = await site.RunAsync(
            $"echo $$ >pid; exec dotnet \"$CLI\" config apply - --url {proxy.Url}", "views: { a: {}, b: {}, c: {} }");
        ended.Set();

        outcome.Failed(143, "Sent, but not confirmed: create view b.", "Not applied: create view c.", "Applied 1 of 3 changes.");
        Assert.StartsWith("created view a\n1 created", outcome.Output);
        Assert.Equal(HttpStatusCode.NotFound, (await site.Cluster.Api.GetAsync(Routes.SavedView("c"))).Status);
    }

    /// <summary>A gateway with sign-in, and a shell of its administrator.</summary>
    private sealed class Site(ClusterFixture cluster) : IAsyncDisposable
    {
        private readonly Shell _shell = new(cluster);
        private readonly HttpClient _http = new() { BaseAddress = cluster.Address };

        public ClusterFixture Cluster => cluster;

        public QuorateClient Admin => new(_http, cluster.Token);

        public static async Task<Site> StartAsync(params string[] settings) =>
            new(await ClusterFixture.StartAsync(["--Auth:Mode=Tokens", "--Cluster:Embedded:Nodes=1", .. settings]));

        public string PathOf(string file) => Path.Combine(_shell.Home, file);

        public Task<Shell.Outcome> RunAsync(string script, string input = "") => _shell.RunAsync(script, input);

        public Task<Shell.Outcome> ConfigAsync(string command, string file, string? token = null)
        {
            File.WriteAllText(PathOf("in.yaml"), file);
            return cluster.QuorateAsync($"config {command} '{PathOf("in.yaml")}'", token);
        }

        /// <returns>A token of the new account.</returns>
        public async Task<string> SignInAsync(string account, params string[] roles)
        {
            await Admin.PutAccountAsync(account, roles);
            return (await Admin.IssueTokenAsync(account)).Token;
        }

        /// <summary>The audit log without the reads of connection strings, which it also records.</summary>
        public async Task<List<string>> AuditAsync()
        {
            // Entries appear after their responses, in the order of the log. So all earlier entries precede a marker.
            var marker = $"marker-{Guid.NewGuid():N}";
            (await cluster.Api.PutAsync(Routes.Key(marker), """{"value":1}""")).Ok();
            await Eventually.HoldsAsync(async () => (await Admin.ListAuditAsync(resource: $"kv/{marker}")).Items.Count > 0);

            var entries = (await Admin.ListAuditAsync(limit: 1000)).Items.Where(entry =>
                entry.OperationId != "getSystemConnection" && !entry.Resource.StartsWith("kv/marker-", StringComparison.Ordinal));
            return [.. entries.Select(entry => $"{entry.Id} {entry.OperationId} {entry.Resource} {entry.Reason}")];
        }

        public async ValueTask DisposeAsync()
        {
            _shell.Dispose();
            _http.Dispose();
            await cluster.DisposeAsync();
        }
    }
}
