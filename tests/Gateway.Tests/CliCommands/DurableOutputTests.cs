namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>A command deletes nothing before its replacement is durable.</summary>
[Collection(CommandGateway.Name)]
public sealed class DurableOutputTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    [Theory]
    [InlineData("backup '{0}' --keep 1", "quorate-20200101T000000000Z.tar")]
    [InlineData("backup '{0}/last.tar'", "last.tar")]
    [InlineData("kv export --file '{0}/keys.json'", "keys.json")]
    public async Task Command_WhoseSyncFails_KeepsTheEarlierFile(string command, string earlier)
    {
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.Sub(earlier), "earlier");
        StrictDisk.FailingSyncs.Enqueue(folder.Path);

        (await RunAsync(command.Replace("{0}", folder.Path))).Failed(1, "Input/output error");

        Assert.Equal("earlier", await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(folder.Path))));
    }
}
