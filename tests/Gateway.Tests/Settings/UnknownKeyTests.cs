using Microsoft.Extensions.Configuration;
using Quorate.Gateway.Hosting;
using static Quorate.Gateway.Tests.Settings.SettingValueTests;

namespace Quorate.Gateway.Tests.Settings;

public sealed class UnknownKeyTests
{
    [Theory]
    [InlineData("Approvals:Operation", "Approvals:Operations", true)]
    [InlineData("Approval:Operations", "Approvals:Operations", true)]
    [InlineData("Aprovals:Operation", "Approvals:Operations", true)]
    [InlineData("Approvals.Operation", "Approvals:Operations", true)]
    [InlineData("Approvals_Operations", "Approvals:Operations", true)]
    [InlineData("Quorate:Approvals:Operations", "Approvals:Operations", true)]
    [InlineData("Gateway:Approvals:Operations", "Approvals:Operations", true)]
    [InlineData("Approvals", "Approvals:Operations", true)]
    [InlineData("Approvals:Approvers", "Approvals:Voters", true)]
    [InlineData("Authentication:Mode", "Auth:Mode", true)]
    [InlineData("Auth:Authority", "Auth:Oidc:Authority", true)]
    [InlineData("Auth:Group:ops", "Auth:Groups:ops", true)]
    [InlineData("FaultInjection", "FaultInjection:Enabled", true)]
    [InlineData("FaultInjection:Disabled", "FaultInjection:Enabled", true)]
    [InlineData("Laboratory:Enable", "FaultInjection:Enabled", true)]
    [InlineData("Auth:Banana", null, false)]
    [InlineData("Cluster:QuotaByte", "Cluster:QuotaBytes", false)]
    [InlineData("Cluster:Nodes", "Cluster:Embedded:Nodes", false)]
    [InlineData("Cluster:MaxPayloadBytes", "Gateway:MaxPayloadBytes", false)]
    [InlineData("Cluster:Quorum", "Approvals:Quorum", false)]
    [InlineData("Region:Self", "Regions:Self", false)]
    public void UnknownKey_GetsASuggestion_AndStopsTheStartIfItIsAboutSecurity(string key, string? suggestion, bool stops)
    {
        foreach (var value in (string[])["\"a value\"", """["a value","another"]"""])
        {
            var found = Assert.Single(UnknownKeys.Find(Json(Document(key, value))));

            Assert.Equal((key, suggestion, stops), (found.Key, found.Suggestion, found.StopsStart));
            Assert.DoesNotContain("a value", found.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void EveryKey_IsKnown_AndIsFoundWithALetterMissingAnywhere() =>
        Assert.All(GatewaySettings.Keys.Where(key => key.Contains(':') && !key.Contains('<')), key =>
    {
        Assert.Empty(UnknownKeys.Find(Json(Document(key.ToUpperInvariant(), "1"))));
        var typos = Enumerable.Range(0, key.Length).Select(index => key.Remove(index, 1));
        foreach (var typo in typos.Where(typo => !GatewaySettings.Keys.Any(known => $"{typo}:".StartsWith($"{known}:", StringComparison.Ordinal))))
        {
            var found = Assert.Single(UnknownKeys.Find(Json(Document(typo, "1"))));

            Assert.NotNull(found.Suggestion);
            Assert.Equal(key.Split(':')[0] is "Auth" or "Approvals" or "FaultInjection" or "Laboratory", found.StopsStart);
        }
    });

    [Theory]
    [InlineData("Logging:LogLevel:Default")]
    [InlineData("Kestrel:Endpoints:Own:Url")]
    [InlineData("Authentication:Schemes:Bearer:Authority")]
    [InlineData("AllowedHosts")]
    [InlineData("environment")]
    [InlineData("ASPNETCORE_Auth:Mode")]
    [InlineData("Auth:Groups:urn:ops")]
    [InlineData("Systems:orders")]
    [InlineData("Auth://Mode")]
    public void KeyOfOthers_IsLeftAlone(string key) => Assert.Empty(UnknownKeys.Find(Json(Document(key, "\"x\""))));

    [Theory]
    [InlineData("AUTH_MODE", false)]
    [InlineData("AUTH_JWT_AUDIENCE", false)]
    [InlineData("APPROVALS_QUORUM", false)]
    [InlineData("Auth__ClientId", false)]
    [InlineData("Authentication__Mode", false)]
    [InlineData("QUORATE_AUTH_MODE", true)]
    [InlineData("AUTH__MOD", true)]
    [InlineData("Approval__Operations", true)]
    public void Variable_ThatCanBelongToAnotherProgram_IsOnlyAWarning(string name, bool stops)
    {
        var prefix = $"TEST{Guid.NewGuid():N}_";
        Environment.SetEnvironmentVariable(prefix + name, "1");
        var configuration = new ConfigurationBuilder().AddEnvironmentVariables(prefix).Build();
        Environment.SetEnvironmentVariable(prefix + name, null);

        Assert.Equal(stops, Assert.Single(UnknownKeys.Find(configuration)).StopsStart);
    }

    [Fact]
    public void Environment_IsNamedAsThePlace_AndUnrelatedVariablesAreLeftAlone()
    {
        var prefix = $"TEST{Guid.NewGuid():N}_";
        string[] names = ["Cluster__QuotaByte", "AUTH", "GATEWAY", "AUTH_SERVICE_PORT", "QUORATE_URL", "QUORATE_TOKEN"];
        Array.ForEach(names, name => Environment.SetEnvironmentVariable(prefix + name, "1"));
        var configuration = new ConfigurationBuilder().AddEnvironmentVariables(prefix).Build();
        Array.ForEach(names, name => Environment.SetEnvironmentVariable(prefix + name, null));

        Assert.Equal(
            "Cluster:QuotaByte (from Cluster__QuotaByte) is not a setting. Did you mean Cluster:QuotaBytes?",
            Assert.Single(UnknownKeys.Find(configuration)).Message);
    }
}
