namespace Quorate.Gateway.Tests.Compatibility.Names;

/// <summary>Compares the list of public names with the product, so that a change of a name shows in a diff.</summary>
public sealed class PublicNamesTests(ObservedGateway gateway) : IClassFixture<ObservedGateway>
{
    [LinuxFact(Needs.Tls13)]
    public async Task Settings() => NameList.AssertMatches("setting", await SettingNames.ReadAsync(gateway));

    [Fact]
    public void CommandsAndFlags() => NameList.AssertMatches("flag", ProgramNames.Flags());

    [Fact]
    public void EnvironmentVariables() => NameList.AssertMatches("variable", ProgramNames.Variables().Concat(ClientNames.Variables()));

    [Fact]
    public void ExitCodes() => NameList.AssertMatches("exit", ProgramNames.ExitCodes());

    [RedisFact]
    public async Task MetricsAndLabels() => NameList.AssertMatches("metric", await MetricNames.ReadAsync(gateway));

    [RedisFact]
    public Task GeneratedMetricsReference_IsCurrent() => Reference.MetricsReference.AssertCurrentAsync(gateway);

    [Fact]
    public void ClientTelemetry() => NameList.AssertMatches("telemetry", MetricNames.OfClient());

    [Fact]
    public void HubMethodsAndMessages() => NameList.AssertMatches("hub", new LiveFeedNames(gateway.Services).Hub());

    [Fact]
    public void TopicsAndPayloads() => NameList.AssertMatches("topic", new LiveFeedNames(gateway.Services).Payloads());

    [ServerFact("python3")]
    public async Task PythonExports() => NameList.AssertMatches("python", await ClientNames.PythonAsync());

    [Fact]
    public void TypeScriptExports() => NameList.AssertMatches("typescript", ClientNames.TypeScript());

    [Fact]
    public void DocumentedTestIds()
    {
        var ids = new TestIdNames();

        NameList.AssertMatches("testid", ids.Documented.Where(ids.IsInConsole));
        Assert.All(ids.Documented, id => Assert.True(ids.IsInConsole(id), $"{id} is documented, but the console does not have it."));
    }
}
