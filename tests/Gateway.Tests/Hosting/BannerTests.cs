using Microsoft.Extensions.Configuration;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

public sealed class BannerTests
{
    [Theory]
    [InlineData("https://0.0.0.0:8443", "https://localhost:8443", false)]
    [InlineData("https://localhost:8443", "https://localhost:8443", false)]
    [InlineData("http://localhost:5080", "http://localhost:5080", true)]
    public void Server_PrintsAnAddress_AndNoCommand(string urls, string url, bool isBehindProxy) =>
        Assert.Equal(url + Routes.Cluster, Api(url, $"--urls={urls}", $"--Gateway:BehindProxy={isBehindProxy}"));

    [LinuxFact(Needs.Shell)]
    public void LocalGateway_PrintsACommand_WithItsQuotedTokenFile() => Assert.Equal(
        @"curl -K '/home/o'\''neil/curlrc' http://localhost:5080/api/v1/cluster",
        Api("http://localhost:5080", "--urls=http://localhost:5080", "--Cluster:DataDirectory=/home/o'neil"));

    [Theory]
    [InlineData(true, "", true)]
    [InlineData(false, "", false)]
    [InlineData(true, "false", false)]
    [InlineData(false, "true", true)]
    public void Link_IsPrintedOnlyToATerminal_UnlessTheSettingDecides(bool isTerminal, string setting, bool hasLink)
    {
        var configuration = new ConfigurationBuilder().AddCommandLine([$"--Auth:SignInLink={setting}"]).Build();
        var tokenFile = Path.Combine(GatewayConfiguration.DataDirectory(configuration), "admin-token");

        var line = Banner.ConsoleAddress("http://localhost:5080", configuration, new Links(), isTerminal);

        Assert.Equal(hasLink, line.Contains("/sign-in/code", StringComparison.Ordinal));
        Assert.Equal(!hasLink, line.Contains(tokenFile, StringComparison.Ordinal));
    }

    private static string Api(string url, params string[] settings) =>
        Banner.Api(url, new ConfigurationBuilder().AddCommandLine(settings).Build());

    private sealed class Links : ISignInLinks
    {
        public string MakeLink() => "/sign-in/code";
    }
}
