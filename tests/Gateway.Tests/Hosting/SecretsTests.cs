using Microsoft.Extensions.Configuration;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>Every user of a machine sees the options of its processes.</summary>
public sealed class SecretsTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("--Cluster:Secret", "--Cluster:SecretFile", "Cluster__Secret")]
    [InlineData("--regions:secret", "--Regions:SecretFile", "Regions__Secret")]
    [InlineData("--ConnectionStrings:Redis", "--ConnectionStrings:RedisFile", "ConnectionStrings__Redis")]
    public void Translate_ASecret_IsRefusedWithWhereItBelongs(string option, string file, string variable)
    {
        foreach (var arguments in (string[][])[[option, "host:1,password=secret"], [$"{option}=host:1,password=secret"]])
        {
            var error = Assert.Throws<StartupException>(() => CommandLine.Translate(arguments)).Message;

            Assert.Contains(file, error, StringComparison.Ordinal);
            Assert.Contains(variable, error, StringComparison.Ordinal);
            Assert.DoesNotContain("password", error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Translate_APasswordOfTheServer_IsRefused()
    {
        var error = Assert.Throws<StartupException>(() => CommandLine.Translate(["--Kestrel:Certificates:Default:Password=hidden"])).Message;

        Assert.Contains("Kestrel__Certificates__Default__Password", error, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", error, StringComparison.Ordinal);
    }

    [Fact]
    public void Translate_ARedisWithoutAPassword_IsTaken() =>
        Assert.Equal(["--ConnectionStrings:Redis", "localhost:6379"], CommandLine.Translate(["--ConnectionStrings:Redis=localhost:6379"]));

    [Theory]
    [InlineData("Cluster:Secret")]
    [InlineData("Regions:Secret")]
    [InlineData("ConnectionStrings:Redis")]
    public void ReadFiles_OfEachSecret_PutsItWhereItIsLookedFor(string key)
    {
        File.WriteAllText(_file, "a long secret\n");
        var configuration = Configuration((key + "File", _file));

        Secrets.ReadFiles(configuration);

        Assert.Equal("a long secret", configuration[key]);
    }

    [Fact]
    public void ReadFiles_MissingEmptyOrBesideASecret_NamesEachKey()
    {
        var error = Assert.Throws<StartupException>(() => Secrets.ReadFiles(Configuration(
            ("Cluster:SecretFile", _file), ("Regions:SecretFile", _file + ".none"), ("ConnectionStrings:RedisFile", _file), ("ConnectionStrings:Redis", "localhost:1"))));

        var lines = error.Message.Split(Environment.NewLine);
        Assert.Collection(
            lines,
            line => Assert.StartsWith("Cluster:SecretFile: ", line, StringComparison.Ordinal),
            line => Assert.StartsWith("Regions:SecretFile: ", line, StringComparison.Ordinal),
            line => Assert.StartsWith("ConnectionStrings:Redis and ConnectionStrings:RedisFile", line, StringComparison.Ordinal));
    }

    private static ConfigurationManager Configuration(params (string Key, string Value)[] settings)
    {
        var configuration = new ConfigurationManager();
        configuration.AddInMemoryCollection(settings.Select(setting => KeyValuePair.Create(setting.Key, (string?)setting.Value)));
        return configuration;
    }
}
