using System.CommandLine;
using Microsoft.Extensions.Logging;
using Quorate.Node.Commands;

namespace Quorate.Node.Tests.Hosting;

public sealed class RunOptionsTests : IDisposable
{
    private readonly TempDirectory _files = new();
    private readonly List<string> _errors = [];

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Options_BecomeTheNodesSettings()
    {
        var settings = Read("--join", "--lease-reads", "--quota-bytes", "2MiB", "--election-ms", "1s-2s", "--log-level", "Debug");

        Assert.Empty(_errors);
        Assert.Empty(settings.Node.Founders);
        Assert.True(
            settings.Node is { LeaseReads: true, QuotaBytes: 2 << 20, ElectionTimeoutMinMs: 1000, ElectionTimeoutMaxMs: 2000 });
        Assert.Equal(LogLevel.Debug, settings.LogLevel);
    }

    [Fact]
    public void Switch_ThatIsFalse_IsOff()
    {
        var settings = Read("--join", "false", "--lease-reads=false");

        Assert.Empty(_errors);
        Assert.NotEmpty(settings.Node.Founders);
        Assert.False(settings.Node.LeaseReads);
    }

    [Theory]
    [InlineData("--log-level", "debug,error")]
    [InlineData("--election-ms", "250")]
    [InlineData("--quota-bytes", "plenty")]
    [InlineData("--format", "newest")]
    [InlineData("--log-level", "loud")]
    [InlineData("--log-level", "2")]
    [InlineData("--probes", "127.0.0.1")]
    public void InvalidValue_IsNamedOnce(string option, string value)
    {
        Read(option, value);

        Assert.StartsWith($"{option}: '{value}' is not", Assert.Single(_errors));
    }

    [Theory]
    [InlineData("--secret-file")]
    [InlineData("--tls")]
    public void MissingFile_IsNamedOnce(string option)
    {
        Read(option, _files.Sub("missing"));

        Assert.StartsWith($"{option}: ", Assert.Single(_errors));
    }

    private RunSettings Read(params string[] arguments)
    {
        var options = new RunOptions();
        var command = new Command("node");
        options.AddTo(command);
        string[] required = ["--id", "n1", "--listen", "127.0.0.1:0", "--peers", "n1=127.0.0.1:7001", "--data", _files.Path];
        return options.Read(command.Parse([.. required, .. arguments]), _errors);
    }
}
