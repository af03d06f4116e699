using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using static Quorate.Gateway.Tests.Settings.SettingValueTests;

namespace Quorate.Gateway.Tests.Settings;

public sealed class UnknownKeyTests
{
    [Theory]
    [InlineData("Cluster:Member", "Did you mean Cluster:Members?")]
    [InlineData("Clustr:Members", "Did you mean Cluster:Members?")]
    [InlineData("Aprovals:Operation", "Did you mean Approvals:Operations?")]
    [InlineData("Quorate:Cluster:Members", "Did you mean Cluster:Members?")]
    [InlineData("Gateway:Approvals:Operations", "Did you mean Approvals:Operations?")]
    [InlineData("Auth:Mod", "Did you mean Auth:Mode?")]
    [InlineData("Auth:Group:ops", "Did you mean Auth:Groups:ops?")]
    [InlineData("Cluster:Nodes", "Did you mean Cluster:Embedded:Nodes?")]
    [InlineData("ConnectionStrings:Archiv", "Did you mean ConnectionStrings:Archive?")]
    [InlineData("Cluster:Banana", "See --help.")]
    [InlineData("Auth:Oidc:Banana", "See --help.")]
    public void UnknownKey_IsOneError_InEverySource(string key, string advice)
    {
        var expected = $"{key} is not a setting. {advice}";
        foreach (var value in (string[])["\"a value\"", """["a value","another"]""", "\"\"", "null"])
        {
            Assert.Equal([expected], UnknownKeys.Errors(Json(Document(key, value))));
        }

        Assert.Equal([expected], UnknownKeys.Errors(Options($"--{key}=1")));
        var name = Secrets.VariableOf(key);
        Assert.Equal([$"{key} (from {name}) is not a setting. {advice}"], UnknownKeys.Errors(Variable(name)));
    }

    [Theory]
    [InlineData("Cluster.Members")]
    [InlineData("FaultInjection")]
    [InlineData("members")]
    [InlineData("data")]
    [InlineData("Oidc:Authority")]
    [InlineData("Systems")]
    [InlineData("Auth:Groups")]
    [InlineData("Auth:ClientId")]
    public void KeyInAFile_ThatIsNoSetting_IsRejected(string key) =>
        Assert.StartsWith($"{key} is not a setting.", Assert.Single(UnknownKeys.Errors(Json(Document(key, "1")))));

    [Fact]
    public void EveryKey_IsKnown_AndIsRejectedWithALetterMissingAnywhere()
    {
        var settings = GatewaySettings.All.Where(setting => setting is not MapSetting && setting.Key.Contains(':'));
        Assert.All(settings.Select(setting => setting.Key), key =>
        {
            Assert.Empty(UnknownKeys.Errors(Json(Document(key.ToUpperInvariant(), "1"))));
            Assert.All(
                Enumerable.Range(0, key.Length).Select(index => key.Remove(index, 1)).Except(GatewaySettings.Keys),
                typo => Assert.StartsWith(typo, Assert.Single(UnknownKeys.Errors(Json(Document(typo, "1"))))));
        });
    }

    [Theory]
    [InlineData("Laboratory:Enabled", "FaultInjection:Enabled")]
    [InlineData("Regions:BrakeShare", "Regions:DeletionGuardShare")]
    [InlineData("Regions:BrakeMinimum", "Regions:DeletionGuardMinimum")]
    [InlineData("Regions:Tls:Certificate", "Regions:Tls, a directory")]
    [InlineData("Regions:Tls:Key", "Regions:Tls, a directory")]
    [InlineData("Regions:Tls:Authority", "Regions:Tls, a directory")]
    public void RemovedSetting_IsOneError_ThatNamesItsReplacement(string key, string replacement) => Assert.All(
        [Json(Document(key, "1")), Options($"--{key}=1"), Variable(Secrets.VariableOf(key).ToUpperInvariant())],
        configuration => Assert.Contains($" was removed. Use {replacement}", Assert.Single(Errors(configuration))));

    [Theory]
    [InlineData("Logging:LogLevel:Default", "\"x\"")]
    [InlineData("Kestrel:Endpoints:Own:Url", "\"x\"")]
    [InlineData("Authentication:Schemes:Bearer:Authority", "\"x\"")]
    [InlineData("AllowedHosts", "\"x\"")]
    [InlineData("environment", "\"x\"")]
    [InlineData("ConnectionStrings:Default", "\"x\"")]
    [InlineData("Shop:Members", "\"x\"")]
    [InlineData("Auth:Groups:urn:ops", "\"x\"")]
    [InlineData("Systems:orders", "\"x\"")]
    [InlineData("Auth://Mode", "\"x\"")]
    [InlineData("Auth:Oidc", "{}")]
    [InlineData("Systems", "{}")]
    public void KeyInAFile_ThatIsValidOrBelongsToOthers_IsLeftAlone(string key, string json) =>
        Assert.Empty(UnknownKeys.Errors(Json(Document(key, json))));

    [Theory]
    [InlineData("CLUSTER")]
    [InlineData("CLUSTER_PORT")]
    [InlineData("CLUSTER_PORT_7000_TCP_ADDR")]
    [InlineData("ARCHIVE_SERVICE_HOST")]
    [InlineData("QUORATE_GATEWAY_SERVICE_PORT_HTTP")]
    [InlineData("GATEWAY__EU_SERVICE_HOST")]
    [InlineData("GATEWAY__EU_PORT_80_TCP")]
    [InlineData("AUTH_MODE")]
    [InlineData("Auth__ClientId")]
    [InlineData("ConnectionStrings__orders")]
    [InlineData("services__quorate__http__0")]
    [InlineData("ASPNETCORE_Auth__Mode")]
    [InlineData("QUORATE_URL")]
    [InlineData("QUORATE_TOKEN")]
    public void Variable_OfAnotherProgram_IsLeftAlone(string name) => Assert.Empty(UnknownKeys.Errors(Variable(name)));

    [Theory]
    [InlineData("QUORATE_CLUSTER_MEMBERS")]
    [InlineData("CLUSTER__MEMBER")]
    [InlineData("Cluster___Members")]
    public void Variable_ThatMeansASetting_IsRejected(string name) =>
        Assert.EndsWith("Did you mean Cluster:Members?", Assert.Single(UnknownKeys.Errors(Variable(name))));

    [Fact]
    public void CommandLine_AcceptsOnlySettings_AndTheSectionsOfTheFramework()
    {
        var options = Options("--Raft:Peers=1", "--Logging:LogLevel:Default=Debug", "--environment=Staging");

        Assert.StartsWith("Raft:Peers is not a setting.", Assert.Single(UnknownKeys.Errors(options)));
    }

    [Fact]
    public void InProcessGateway_WithAnUnknownKey_DoesNotStart()
    {
        var configuration = Json("""{"Cluster":{"Member":"n1=127.0.0.1:1"},"Cache":{"Provider":"own"}}""");

        var error = Assert.Throws<StartupException>(
            () => InProcessGateway.Open(configuration, NullLoggerFactory.Instance));

        Assert.Equal("Cluster:Member is not a setting. Did you mean Cluster:Members?", error.Message);
    }

    private static IConfiguration Options(params string[] args) =>
        new ConfigurationBuilder().AddCommandLine(args).Build();

    private static IConfiguration Variable(string name)
    {
        var prefix = $"TEST{Guid.NewGuid():N}_";
        Environment.SetEnvironmentVariable(prefix + name, "1");
        var configuration = new ConfigurationBuilder().AddEnvironmentVariables(prefix).Build();
        Environment.SetEnvironmentVariable(prefix + name, null);
        return configuration;
    }
}
