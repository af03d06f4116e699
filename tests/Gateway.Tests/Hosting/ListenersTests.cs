using Microsoft.AspNetCore.Builder;
using Quorate.Server;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>Without sign-in and encryption the gateway serves this machine alone, from wherever its addresses are configured.</summary>
public sealed class ListenersTests
{
    [Theory]
    [InlineData("--urls=http://*:5080")]
    [InlineData("--urls=http://+:5080")]
    [InlineData("--urls=http://loopback:5080")]
    [InlineData("--urls=http://0.0.0.0:5080")]
    [InlineData("--urls=http://[::]:5080")]
    [InlineData("--urls=http://127.0.0.1:5080;http://*:5081")]
    [InlineData("--urls=http://[127.0.0.1]:5080")]
    [InlineData("--urls=https://*:5080")]
    [InlineData("--Gateway:Http2Urls=http://*:5080")]
    [InlineData("--Kestrel:Endpoints:Other:Url=http://*:5080")]
    [InlineData("--Kestrel:Endpoints:Other:Url=http://unix:/tmp/quorate.sock")]
    public async Task Check_AnAddressThatOthersReach_IsRefused(string setting)
    {
        var error = await Assert.ThrowsAsync<StartupException>(async () =>
        {
            await using var app = GatewayHostExtensions.CreateBuilder([setting]).Build();
            Listeners.Check(app.Services);
        });

        Assert.Contains("which requires encryption", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("encryption", "--urls=http://*:5080", "--FaultInjection:Enabled=false")]
    [InlineData("no fault injection", "--urls=https://*:5080", "--Kestrel:Certificates:Own:Path=own.pfx")]
    [InlineData("sign-in", "--urls=http://*:5080", "--Auth:Mode=None", "--Gateway:BehindProxy=true", "--FaultInjection:Enabled=false")]
    [InlineData("sign-in", "--Auth:Mode=None", "--Gateway:BehindProxy=true")]
    [InlineData("no fault injection", "--Gateway:BehindProxy=true", "--FaultInjection:Enabled=true")]
    public async Task Check_AnAddressThatOthersReach_SaysWhatIsMissing(string missing, params string[] settings)
    {
        await using var app = GatewayHostExtensions.CreateBuilder(settings).Build();

        Assert.Contains($"which requires {missing}", Assert.Throws<StartupException>(() => Listeners.Check(app.Services)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--urls=http://*:5080", "--Gateway:BehindProxy=true", "--FaultInjection:Enabled=false")]
    [InlineData("--urls=https://*:5080;http://127.0.0.1:5081", "--FaultInjection:Enabled=false", "--Kestrel:Certificates:Own:Path=own.pfx")]
    [InlineData("--urls=http://localhost:5080", "--http_ports=5081")]
    [InlineData("--urls=http://127.0.0.2:0;http://[::1]:0", "--Gateway:Http2Urls=http://127.0.0.1:0")]
    [InlineData("--urls=http://*:5080", "--Kestrel:Endpoints:Own:Url=http://localhost:5080")]
    public async Task Check_AddressesOfThisMachineOrWithEverythingInPlace_PassesThem(params string[] settings)
    {
        await using var app = GatewayHostExtensions.CreateBuilder(settings).Build();

        Listeners.Check(app.Services);
    }

    [Theory]
    [InlineData("localhost:5080")]
    [InlineData("http://")]
    public void Start_WithAMalformedAddress_NamesTheSetting(string url) =>
        Assert.Contains("urls", Assert.Throws<StartupException>(() => GatewayApplication.CreateBuilder([$"--urls={url}"])).Message, StringComparison.Ordinal);

    [Fact]
    public async Task Start_AtAnAddressOfAnotherMachine_SaysSo()
    {
        var builder = GatewayHostExtensions.CreateBuilder(["--urls=http://192.0.2.1:5080", "--Gateway:BehindProxy=true"]);
        await using var app = builder.Build();

        Assert.Contains(
            "Cannot listen on http://192.0.2.1:5080", (await Assert.ThrowsAsync<StartupException>(app.StartListeningAsync)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Console_BesideAListenerAtOneAddress_AsksOnLoopback()
    {
        var address = new OwnAddress();

        address.Set(Listeners.Split(GatewayHostExtensions.CreateBuilder(["--urls=http://192.0.2.1:5080", "--Gateway:BehindProxy=true"]).Configuration[Listeners.UrlsKey]));

        Assert.True(address.Url.IsLoopback);
    }

    /// <summary>It has no accounts to ask for.</summary>
    [Fact]
    public async Task Follower_AtAnAddressThatOthersReach_DoesNotStart()
    {
        var directory = Directory.CreateTempSubdirectory("quorate-follower-");
        try
        {
            Assert.Equal(2, await FollowerProcess.RunAsync(
            [
                "--follow", "http://127.0.0.1:1", "--follower", "f", "--data", directory.FullName, "--urls", "http://0.0.0.0:0",
                "--Auth:Mode", "Tokens", "--Gateway:BehindProxy", "true", "--FaultInjection:Enabled", "false",
            ]).WaitAsync(TimeSpan.FromSeconds(30)));
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    /// <summary>Images of .NET have it set.</summary>
    [Fact]
    public async Task Start_WithPortsForAllAddresses_LeavesThemAlone()
    {
        await using var app = GatewayHostExtensions.CreateBuilder(["--urls=http://127.0.0.1:0", "--http_ports=0"]).Build();
        await app.StartAsync();

        Assert.StartsWith("http://127.0.0.1:", Assert.Single(app.Urls), StringComparison.Ordinal);
    }
}
