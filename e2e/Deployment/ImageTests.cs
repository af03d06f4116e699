using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Quorate.EndToEnd.Deployment;

/// <summary>The SDK makes the image as ever, but on an empty base, so that nothing is downloaded.</summary>
public sealed class ImageTests
{
    [Fact]
    public async Task Image_runsAsAUser_whoOwnsData()
    {
        using var folder = new TempDirectory();
        var address = $"localhost:{FreePort.Next()}";
        await using var registry = await ServeEmptyImageAsync(address);
        await LocalServer.RunAsync(
            "env", $"DOTNET_CONTAINER_INSECURE_REGISTRIES={address}", "dotnet", "publish", Path.Combine(Paths.Repository, "src/Cluster/Node"), "--no-build", "--disable-build-servers",
            "-c", new FileInfo(Paths.NodeAssembly).Directory!.Parent!.Name, "-t:PublishContainer", $"-p:ContainerBaseImage={address}/empty:1", $"-p:ContainerArchiveOutputPath={In("image.tar")}");
        TarFile.ExtractToDirectory(In("image.tar"), folder.Path, overwriteFiles: false);
        var manifest = JsonNode.Parse(File.ReadAllText(In("manifest.json")))![0]!;
        var config = JsonNode.Parse(File.ReadAllText(In($"{manifest["Config"]}")))!["config"]!;
        var layer = In($"{manifest["Layers"]![0]}");

        Assert.Equal(("1654", "quorate/node"), ($"{config["User"]}", $"{config["Labels"]!["org.opencontainers.image.title"]}"));
        Assert.Matches(@"(?m)^drwx\S+ 1654/.* \./data/?$", await LocalServer.RunAsync("tar", "xvvf", layer, "--numeric-owner", "--no-same-owner", "-C", folder.Path));
        Assert.Contains("--probes", await LocalServer.RunAsync($"{config["Entrypoint"]![0]}", folder.Path + config["Entrypoint"]![1], "--help"));

        string In(string file) => Path.Combine(folder.Path, file);
    }

    private static async Task<WebApplication> ServeEmptyImageAsync(string address)
    {
        const string Type = "application/vnd.docker.distribution.manifest.v2+json";
        const string Config = """{"architecture":"amd64","os":"linux","config":{},"rootfs":{"type":"layers","diff_ids":[]},"history":[]}""";
        var config = new { mediaType = "application/vnd.docker.container.image.v1+json", size = Config.Length, digest = "sha256:" + Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(Config))) };
        var builder = WebApplication.CreateSlimBuilder(["--urls", $"http://{address}"]);
        builder.Logging.ClearProviders();
        var registry = builder.Build();
        registry.MapGet("/v2/empty/manifests/1", () => Results.Json(new { schemaVersion = 2, mediaType = Type, config, layers = (object[])[] }, contentType: Type));
        registry.MapGet($"/v2/empty/blobs/{config.digest}", () => Config);
        await registry.StartAsync();
        return registry;
    }
}
