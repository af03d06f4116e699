using Quorate.Cli;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>The context that <c>quorate dev</c> saves.</summary>
public sealed class DevContextTests
{
    private static readonly Context Dev = new("http://127.0.0.1:5080", TokenFile: "admin-token");

    [Fact]
    public void ContextFromALogin_KeepsItsToken()
    {
        var login = new Context("http://127.0.0.1:1", Token: "the only copy");

        var saved = SetupCommands.WithDev(new(null, new() { ["dev"] = login }), "dev", Dev);

        Assert.Equal(login, saved.All["dev"]);
    }

    [Fact]
    public void EarlierDevContext_GetsTheNewAddress_AndTheCurrentContextStays()
    {
        var earlier = Dev with { Url = "http://127.0.0.1:1", Other = new() { ["note"] = "mine" } };

        var saved = SetupCommands.WithDev(new("production", new() { ["dev"] = earlier }), "dev", Dev);

        Assert.Equal(Dev with { Other = earlier.Other }, saved.All["dev"]);
        Assert.Equal("production", saved.Current);
    }
}
