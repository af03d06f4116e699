using Microsoft.Extensions.Configuration;
using Quorate.Gateway.Hosting;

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

    private static string Api(string url, params string[] settings) =>
        Banner.Api(url, new ConfigurationBuilder().AddCommandLine(settings).Build());
}
