using System.Diagnostics;

namespace Quorate.Gateway.Tests.Api.OpenApi;

/// <summary>A client that is generated of the document compiles under strict rules, and works.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Category", "Extended")]
public sealed class TypeScriptTests(ClusterFixture cluster)
{
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Api", "OpenApi", "typescript");

    [NodeFact]
    public async Task Client_GeneratedOfTheDocument_CompilesAndWorks()
    {
        File.Copy(Path.Combine(AppContext.BaseDirectory, "openapi.json"), Path.Combine(Folder, "openapi.json"), overwrite: true);
        await Npm.RunAsync(Folder, "ci", "--no-audit", "--no-fund");
        await Npm.RunAsync(Folder, "run", "build");

        using var node = Process.Start(new ProcessStartInfo("node", ["client.js", cluster.Address.GetLeftPart(UriPartial.Authority)])
        {
            WorkingDirectory = Folder,
            RedirectStandardOutput = true,
        })!;
        var output = await node.StandardOutput.ReadToEndAsync();
        await node.WaitForExitAsync();

        Assert.Equal(
            """
            read true {"stock":7} true
            mismatch true
            held by first true
            transaction true {"stock":7}
            revision put

            """,
            output);
    }
}
