namespace Quorate.Gateway.Tests.Compatibility.Names;

/// <summary>Names that programs use, other than the .NET API and the REST API, may be added but never removed. See README.md in this folder.</summary>
public sealed class PublicNamesTests(ObservedGateway gateway) : IClassFixture<ObservedGateway>
{
    /// <summary>Of released.txt, which has the names of 0.8.0 and no longer changes.</summary>
    private const string ReleasedChecksum = "6cdba08f9630f34da6b44be59063a9436393c08b8ef923a86c8401930b8a2e68";

    private static readonly string[] Kinds =
        ["setting", "flag", "variable", "exit", "metric", "telemetry", "hub", "topic", "python", "typescript", "testid"];

    [Fact]
    public void ReleasedNames_AreNeverDeletedFromTheList()
    {
        Assert.True(
            NameList.ReleasedChecksum == ReleasedChecksum,
            $"released.txt was edited (SHA-256 {NameList.ReleasedChecksum}). A released name stays forever, and a new name belongs in unreleased.txt.");
        Assert.Equal(Kinds.Order(), NameList.All.Select(line => line.Split(' ')[0]).Distinct().Order());
    }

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
