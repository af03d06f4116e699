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
    [Theory]
    [InlineData("node", "amd64")]
    [InlineData("gateway", "arm64")]
    public async Task Image_runsAsAUser_whoOwnsData_andChecksItsHealth(string name, string architecture)
    {
        using var folder = new TempDirectory();
        var address = $"localhost:{FreePort.Next()}";
        await using var registry = await ServeEmptyImageAsync(address, architecture);
        await LocalServer.RunAsync(
            "env", $"DOTNET_CONTAINER_INSECURE_REGISTRIES={address}", Paths.Repository + "deploy/image.sh", name, architecture, In("image.tar"), "--no-build", "--disable-build-servers",
            "-c", Paths.Configuration, $"-p:ContainerBaseImage={address}/empty:1");
        TarFile.ExtractToDirectory(In("image.tar"), folder.Path, overwriteFiles: false);
        var manifest = JsonNode.Parse(File.ReadAllText(In("manifest.json")))![0]!;
        var config = JsonNode.Parse(File.ReadAllText(In($"{manifest["Config"]}")))!["config"]!;
        var layer = In($"{manifest["Layers"]![0]}");

        Assert.Equal(("1654", $"quorate/{name}"), ($"{config["User"]}", $"{config["Labels"]!["org.opencontainers.image.title"]}"));
        Assert.Matches(@"(?m)^drwx\S+ 1654/.* \./data/?$", await LocalServer.RunAsync("tar", "xvvf", layer, "--numeric-owner", "--no-same-owner", "-C", folder.Path));
        Assert.Contains("--data", await LocalServer.RunAsync($"{config["Entrypoint"]![0]}", folder.Path + config["Entrypoint"]![1], "--help"));
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(In($"{manifest["Config"]}")))) + ".json", $"{manifest["Config"]}");

        var check = config["Healthcheck"]!["Test"]!.AsArray().GetValues<string>().ToArray();
        Assert.Equal("well", (await LocalServer.RunAsync(check[1], folder.Path + check[2], check[3], $"http://{address}{new Uri(check[4]).AbsolutePath}")).Trim());

        string In(string file) => Path.Combine(folder.Path, file);
    }

    private static async Task<WebApplication> ServeEmptyImageAsync(string address, string architecture)
    {
        const string Type = "application/vnd.docker.distribution.manifest.v2+json";
        var json = $$"""{"architecture":"{{architecture}}","os":"linux","config":{},"rootfs":{"type":"layers","diff_ids":[]},"history":[]}""";
        var config = new { mediaType = "application/vnd.docker.container.image.v1+json", size = json.Length, digest = "sha256:" + Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(json))) };
        var builder = WebApplication.CreateSlimBuilder(["--urls", $"http://{address}"]);
        builder.Logging.ClearProviders();
        var registry = builder.Build();
        registry.MapGet("/v2/empty/manifests/1", () => Results.Json(new { schemaVersion = 2, mediaType = Type, config, layers = (object[])[] }, contentType: Type));
        registry.MapGet($"/v2/empty/blobs/{config.digest}", () => json);
        registry.MapGet(Routes.Ready, () => "well");
        await registry.StartAsync();
        return registry;
    }
}
