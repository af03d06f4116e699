using Microsoft.Extensions.Configuration;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

public sealed class ClusterOptionsTests
{
    /// <summary>Any user of the machine reaches the ports of embedded nodes.</summary>
    [Fact]
    public void Secret_OfEmbeddedNodes_IsAnotherAtEachStart()
    {
        var (first, second) = (Read().Secret!, Read().Secret!);

        Assert.True(Knows(first, first));
        Assert.False(Knows(first, second));
        Assert.True(Knows("one of ours", Read(("Cluster:Secret", "one of ours")).Secret!));
        Assert.Null(Read(("Cluster:Members", "n1=127.0.0.1:7001")).Secret);
    }

    private static bool Knows(ClusterSecret? one, ClusterSecret other) => other.Match(one!.Prove(new byte[1]), new byte[1]) is not null;

    private static ClusterOptions Read(params (string Key, string Value)[] settings)
    {
        var errors = new List<string>();
        var options = ClusterOptions.Read(
            new ConfigurationBuilder().AddInMemoryCollection(settings.Select(setting => KeyValuePair.Create(setting.Key, (string?)setting.Value))).Build(), errors);
        Assert.Empty(errors);
        return options;
    }
}
