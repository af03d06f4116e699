using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Tests.Compatibility;

public sealed class DeprecatedSettingsTests
{
    [Fact]
    public async Task Laboratory_TurnedOff_LetsNoNodeBeStopped()
    {
        await using var gateway = await ClusterFixture.StartAsync("--Laboratory:Enabled=false", "--Cluster:Embedded:Nodes=1");

        Assert.Equal(HttpStatusCode.NotFound, (await gateway.Api.PostAsync($"{Routes.FaultInjection}/nodes/n1/stop")).Status);
        Assert.False((await gateway.Api.GetAsync(Routes.Cluster)).Ok()["laboratoryEnabled"].GetBoolean());
        var settings = (await gateway.Api.GetAsync(Routes.Settings)).Ok()["items"].EnumerateArray();
        Assert.Equal("false", settings.Single(each => each.GetProperty("key").ValueEquals("FaultInjection:Enabled")).GetProperty("value").GetString());
    }

    [Theory]
    [InlineData("Laboratory:Enabled=false", "FaultInjection:Enabled=true", false)]
    [InlineData("FaultInjection:Enabled=true", "Laboratory:Enabled=false", false)]
    [InlineData("FaultInjection:Enabled=false", "Laboratory:Enabled=true", false)]
    [InlineData("Gateway:BehindProxy=true", "Laboratory:Enabled=true", true)]
    public void FaultInjection_IsOffIfEitherKeySaysSo(string earlier, string later, bool enabled) =>
        Assert.Equal(enabled, GatewayConfiguration.FaultInjectionEnabled(Sources(earlier, later)));

    [Theory]
    [InlineData("Regions:BrakeShare=0.1", "Regions:BrakeMinimum=7", 0.1, 7)]
    [InlineData("Regions:DeletionGuardShare=0.9", "Regions:BrakeShare=0.1", 0.1, 100)]
    [InlineData("Regions:BrakeShare=0.1", "Regions:DeletionGuardShare=0.9", 0.9, 100)]
    [InlineData("", "Regions:DeletionGuardMinimum=5 Regions:BrakeMinimum=7", 0.5, 5)]
    public void DeletionGuard_TakesTheLaterSource_AndThenTheCurrentKey(string earlier, string later, double share, int minimum)
    {
        var limits = RegionsConfiguration.Read(Sources("Regions:Embedded=eu,us", earlier, later), []).Limits;

        Assert.Equal((share, minimum), (limits.DeletionGuardShare, limits.DeletionGuardMinimum));
    }

    [Theory]
    [InlineData("Laboratory:Enabled=no", "Laboratory:Enabled must be true or false")]
    [InlineData("Regions:Embedded=eu,us Regions:BrakeShare=2", "Regions:BrakeShare must be")]
    [InlineData("Regions:Self=eu Regions:Tls:Key=missing.pem", "Regions:Tls:Certificate must be a PEM file")]
    [InlineData("Regions:Self=eu Regions:Listen=0.0.0.0:7100 Regions:Tls:Key=missing.pem", "Regions:Secret is required")]
    public void InvalidValue_IsReportedUnderTheKeyThatWasSet(string settings, string error)
    {
        var (configuration, errors) = (Sources(settings), new List<string>());

        RegionsConfiguration.Read(configuration, errors);
        GatewayConfiguration.Validate(configuration, ClusterOptions.Read(configuration, errors), errors);

        Assert.Contains(errors, each => each.StartsWith(error, StringComparison.Ordinal));
    }

    [Fact]
    public void Warning_IsOneLineForAllOldKeys_AndNamesTheWinnerOfAConflict()
    {
        var log = new RecordingLogger();

        DeprecatedSettings.Warn(Sources("FaultInjection:Enabled=true Regions:Tls=certs"), log);
        DeprecatedSettings.Warn(Sources("FaultInjection:Enabled=true Laboratory:Enabled=false Regions:BrakeShare=0.1 Regions:Tls:Key=k.pem"), log);

        Assert.Equal(
            "These settings are deprecated: Laboratory:Enabled (use FaultInjection:Enabled; both are set, and Laboratory:Enabled=false applies); "
            + "Regions:BrakeShare (use Regions:DeletionGuardShare); Regions:Tls:Key (use Regions:Tls).",
            Assert.Single(log.Lines));
    }

    /// <param name="sources">One configuration source each, with spaces between its settings. Later ones override earlier ones.</param>
    internal static IConfiguration Sources(params string[] sources) => sources
        .Aggregate<string, IConfigurationBuilder>(new ConfigurationBuilder(), (builder, source) => builder.AddCommandLine(source.Split(' ')))
        .Build();

    private sealed class RecordingLogger : ILogger
    {
        public List<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Add(formatter(state, exception));
    }
}
