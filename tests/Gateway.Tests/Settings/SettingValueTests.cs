using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Client.Coordination;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Security.Approvals;

namespace Quorate.Gateway.Tests.Settings;

public sealed class SettingValueTests
{
    [Fact]
    public void Array_WorksForEveryList()
    {
        var configuration = Json("""
            {
              "urls": ["http://127.0.0.1:1", "http://127.0.0.1:2"],
              "Approvals": { "Operations": ["deleteQueue"], "Voters": ["anna", "ben"] },
              "Cluster": { "Members": ["n1=127.0.0.1:1", "n2=127.0.0.1:2"], "Secret": ["the new secret", "the old secret"] },
              "Replication": { "Followers": ["a", "b"] },
              "Gateway": { "Proxies": ["10.0.0.0/8", "::1"], "AllowedOrigins": ["https://a.example/"] },
              "Auth": { "Oidc": { "Scopes": ["email", "groups"] }, "Groups": { "ops": ["admin", "viewer"], "team:42": "viewer" } },
              "Alerts": { "Channels": ["a webhook http://127.0.0.1:1/", "b chat http://127.0.0.1:2/"] }
            }
            """);
        var errors = new List<string>();

        SettingsCheck.Process(configuration);
        var cluster = ClusterOptions.Read(configuration, errors);

        Assert.Empty(errors);
        Assert.Equal(["n1", "n2"], cluster.Members.Keys);
        Assert.Equal(["a", "b"], cluster.Followers);
        Assert.NotNull(cluster.Secret);
        Assert.False(GatewayConfiguration.FaultInjectionEnabled(configuration));
        Assert.Equal(DeploymentMode.Cluster, Deployment.Read(configuration, DeploymentMode.SingleNode, errors).Mode);
        Assert.Contains("deleteQueue", new ApprovalRules(configuration, TimeProvider.System).Operations);
        Assert.Equal(["anna", "ben"], new ApprovalRules(configuration, TimeProvider.System).Voters);
        Assert.Equal(["10.0.0.0/8", "::1/128"], GatewayConfiguration.Proxies(configuration, errors).Select(network => network.ToString()));
        Assert.Equal(["https://a.example"], AllowedOrigins.Read(configuration, errors));
        Assert.Equal(["email", "groups"], GatewaySettings.OidcScopes.Read(configuration));
        Assert.Equal(["http://127.0.0.1:1", "http://127.0.0.1:2"], GatewaySettings.Urls.Read(configuration));
        Assert.Equal(["ops=admin+viewer", "team:42=viewer"], ProviderConfiguration.RolesOfGroups(configuration)
            .Select(each => $"{each.Key}={string.Join('+', each.Value)}"));
        Assert.Equal(["a", "b"], AlertChannels.Read(configuration).All.Select(channel => channel.View.Name));
        Assert.Equal(["eu", "us"], RegionsConfiguration.Read(Json("""{"Regions":{"Embedded":["eu","us"]}}"""), errors).All);
    }

    [Theory]
    [InlineData("""["a","b"]""", "\"c\"", "c")]
    [InlineData("\"c\"", """["a","b"]""", "a,b")]
    [InlineData("""["a","b"]""", "[]", "")]
    public void List_InBothForms_ComesFromTheLaterSource(string earlier, string later, string expected) =>
        Assert.Equal(
            expected, string.Join(',', GatewaySettings.ApprovalVoters.Read(Json(Document("Approvals:Voters", earlier), Document("Approvals:Voters", later)))));

    [Fact]
    public void WrongShape_IsOneErrorWithTheKey_ForEverySetting() => Assert.All(GatewaySettings.All.Where(setting => setting is not MapSetting), setting =>
    {
        foreach (var value in (string[])[setting is ListSetting ? """[["a"]]""" : """["a"]""", """{"a":{"b":1}}"""])
        {
            Assert.StartsWith($"{setting.Key} must be a s", Assert.Single(Errors(Json(Document(setting.Key, value)))), StringComparison.Ordinal);
        }
    });

    [Fact]
    public void InvalidNumberOrFlag_IsOneErrorWithTheKey_ForEverySetting() =>
        Assert.All(GatewaySettings.All.Where(setting => setting is NumberSetting or FlagSetting or ShareSetting), setting =>
        {
            foreach (var value in (string[])["\"two\"", "-1", "99999999999999999999", "\"1\\n2\""])
            {
                Assert.StartsWith($"{setting.Key} must be ", Assert.Single(Errors(Json(Document(setting.Key, value)))), StringComparison.Ordinal);
            }
        });

    [Theory]
    [InlineData("Cluster:DataDirectory", "")]
    [InlineData("Cluster:ElectionTimeoutMs", "500")]
    [InlineData("Cluster:HeartbeatMs", "1MiB")]
    [InlineData("Archive:Days", "36h")]
    [InlineData("urls", "http://localhost:0")]
    [InlineData("Logging:LogLevel:Default", "Verbose")]
    [InlineData("Kestrel:Endpoints:Own:Url", "localhost")]
    public void InvalidValue_IsOneErrorWithTheKey(string key, string value) =>
        Assert.StartsWith($"{key} ", Assert.Single(Errors(Json(Document(key, $"\"{value}\"")))), StringComparison.Ordinal);

    [Theory]
    [InlineData("Cluster:QuotaBytes", "1GiB", 1L << 30)]
    [InlineData("Cluster:QuotaBytes", "1.5 gb", 1_500_000_000)]
    [InlineData("Cluster:QuotaBytes", "512Mi", 512L << 20)]
    [InlineData("Cluster:QuotaBytes", " 2097152 ", 2L << 20)]
    [InlineData("Archive:IntervalMs", "30s", 30_000)]
    [InlineData("Archive:IntervalMs", "0.25s", 250)]
    [InlineData("Archive:IntervalMs", "00:00:30", 30_000)]
    [InlineData("Regions:ClockBudgetMs", "1m30s", 90_000)]
    [InlineData("Archive:Days", "2 weeks", 14)]
    public void SizesAndDurations_TakeUnits(string key, string value, long expected) =>
        Assert.Equal(expected, ((NumberSetting)GatewaySettings.Find(key)!).Read(Json(Document(key, $"\"{value}\""))));

    [Theory]
    [InlineData("250-500", 250, 500)]
    [InlineData("500ms-1.5s", 500, 1500)]
    [InlineData("1-2s", 1000, 2000)]
    public void Range_TakesUnits(string text, int min, int max) => Assert.Equal((min, max), Quantity.MillisecondRange(text));

    [Fact]
    public void Duration_WithACapitalM_IsRejected_BecauseItCanMeanMonths() =>
        Assert.Equal([null, 60_000, 1], ((string[])["1M", "1m", "1MS"]).Select(Quantity.Milliseconds));

    [Fact]
    public void Translate_AnItemOfASecretList_IsRejected() =>
        Assert.Contains("Alerts:ChannelsFile", Assert.Throws<StartupException>(() =>
            CommandLine.Translate(["--Alerts:Channels:0=a"])).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("--members")]
    [InlineData("--cluster:log")]
    [InlineData("--genesis")]
    public void Translate_AnEmptyCluster_IsRejected(string option) => Assert.StartsWith(
        $"{option} must not be empty",
        Assert.Throws<StartupException>(() => CommandLine.Translate([option, ""])).Message);

    [Fact]
    public void Members_WithOnlySeparators_FoundNoCluster()
    {
        var errors = new List<string>();

        ClusterOptions.Read(Json(Document("Cluster:Members", "\" , \"")), errors);

        Assert.Equal(["Cluster:Members must list at least one node."], errors);
    }

    [Fact]
    public void Follow_OutsideTheCommandLine_DoesNotStartAGateway() => Assert.StartsWith(
        "Replication:Follow is set",
        Assert.Throws<StartupException>(() => GatewayApplication.CreateBuilder(["--Replication:Follow=http://127.0.0.1:1"])).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Application_WithAnArrayOfGateways_ConnectsToThem()
    {
        using var services = new ServiceCollection().AddQuorate(Json("""{"ConnectionStrings":{"Quorate":["http://127.0.0.1:1","http://127.0.0.1:2"]}}"""))
            .BuildServiceProvider();

        Assert.Equal(1, services.GetRequiredKeyedService<HttpClient>(nameof(Quorate)).BaseAddress!.Port);
    }

    [Fact]
    public void InProcessGateway_ChecksOnlyItsOwnSections()
    {
        var configuration = Json("""{"Cluster":{"HeartbeatMs":["50"]},"Auth":{"Modes":"x"},"Cache":{"LocalBytes":"many"}}""");

        var error = Assert.Throws<StartupException>(() => InProcessGateway.Open(configuration, NullLoggerFactory.Instance));

        Assert.Equal("Cluster:HeartbeatMs must be a single value, not an array or an object, but Cluster:HeartbeatMs:0 is set.", error.Message);
    }

    internal static string Document(string key, string json) => $"{{\"{key}\":{json}}}";

    /// <param name="documents">One configuration source each.</param>
    internal static IConfiguration Json(params string[] documents) => documents
        .Aggregate<string, IConfigurationBuilder>(new ConfigurationBuilder(), (builder, json) =>
            builder.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json))))
        .Build();

    internal static string[] Errors(IConfiguration configuration) =>
        Assert.Throws<StartupException>(() => SettingsCheck.Process(configuration)).Message.Split(Environment.NewLine);
}
