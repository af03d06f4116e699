using System.Xml.Linq;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

public sealed class ConsoleKeyFileTests : IDisposable
{
    private readonly TempDirectory _directory = new();
    private readonly XElement _key = new("key", new XAttribute("id", "1"));

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("key-1", "key-1.xml")]
    [InlineData("../key-1", "????????-*.xml")]
    public void Key_IsStoredInItsDirectory_AndReadAfterARestart(string name, string pattern)
    {
        Open().StoreElement(_key, name);

        Assert.Single(Directory.GetFiles(_directory.Sub("keys"), pattern));
        Assert.Equal(_key.ToString(), Assert.Single(Open().GetAllElements()).ToString());
    }

    [Fact]
    public void Key_WhoseSyncFails_StaysInMemory()
    {
        StrictDisk.FailingSyncs.Enqueue(_directory.Path);
        var keys = Open();

        keys.StoreElement(_key, "key-1");

        Assert.Single(keys.GetAllElements());
        Assert.Empty(Open().GetAllElements());
    }

    private ConsoleKeys Open() => new(new(_directory.Sub("keys")), NullLoggerFactory.Instance);
}
