namespace Quorate.EndToEnd;

/// <summary>An application that references only Quorate.Server.</summary>
public sealed class EmbeddedServerTests : IDisposable
{
    private static readonly string Sample = Paths.Built("samples/Embedded", "Embedded");

    private readonly TempDirectory _data = new();

    public void Dispose() => _data.Dispose();

    [Fact]
    public void Output_HasNoLibraryOfAModule() => Assert.All(
        Directory.GetFiles(Path.GetDirectoryName(Sample)!, "*", SearchOption.AllDirectories),
        file => Assert.DoesNotMatch("(?i)Gateway|Dashboard|MudBlazor|Kafka|MailKit|EntityFramework|Sqlite|Nethereum|sodium", Path.GetFileName(file)));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task FencingTokens_GrowAcrossRestarts()
    {
        var (first, second) = (await RunAsync(), await RunAsync());

        Assert.EndsWith("nodes: 1", first);
        Assert.True(TokenIn(second) > TokenIn(first), $"{first}; {second}");

        static long TokenIn(string output) => long.Parse(output.Split(':', ',')[1], provider: null);
    }

    [Theory]
    [InlineData("Quorate.Gateway", "--Deployment:Mode=P2P --Consensus:Algorithm=Byzantine")]
    [InlineData("Quorate.Engines", "--Deployment:Mode=Cluster --Cluster:Log=etcd://127.0.0.1:1")]
    public async Task SettingOfAMissingPackage_NamesThePackage(string package, string settings)
    {
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync(settings.Split(' ')));

        Assert.Contains($"Reference the package {package}.", error.Message);
    }

    private Task<string> RunAsync(params string[] settings) => LocalServer.RunAsync("dotnet", [Sample, $"--Cluster:DataDirectory={_data.Path}", .. settings]);
}
