using System.Net;

namespace Quorate.Gateway.Tests.Processes;

/// <summary>A disk that takes nothing when the gateway starts, as a full one: here a file stands where the directory of the keys should be.</summary>
[Collection(Alone.Name)]
[Trait("Category", "Slow")]
public sealed class ConsoleKeysTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-process-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Console_WhoseKeysCannotBeWritten_IsShown()
    {
        await File.WriteAllTextAsync(Path.Combine(_directory, "keys"), "");
        await using var gateway = await GatewayServer.StartAsync(_directory);

        using var answer = await gateway.Http.GetAsync(new Uri("/", UriKind.Relative));

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }
}
