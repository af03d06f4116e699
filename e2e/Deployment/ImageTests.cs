using System.Formats.Tar;
using System.Reflection.PortableExecutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Quorate.EndToEnd.Deployment;

/// <summary>The SDK makes the image as ever, but on an empty base, so that nothing is downloaded.</summary>
[Trait("Category", "Extended")]
[Collection(NativeNodeTests.Publishers)]
public sealed class ImageTests
{
    [ServerTheory("bash", "x86_64-linux-gnu-gcc", "aarch64-linux-gnu-gcc")]
    [InlineData("node", "amd64", "800000")]
    [InlineData("node", "arm64", "800000")]
    [InlineData("gateway", "amd64", "2000000")]
    public async Task Image_runsAsAUser_whoOwnsData_andChecksItsHealth(string name, string architecture, string gen0Size)
    {
        using var folder = new TempDirectory();
        var address = $"localhost:{FreePort.Next()}";
        await using var registry = await ServeEmptyImageAsync(address, architecture);

        // The variable replaces the default base image.
        var baseImage = $"ContainerBaseImage={address}/empty:1";
        await LocalServer.RunAsync(
            "env",
            [
                $"DOTNET_CONTAINER_INSECURE_REGISTRIES={address}", baseImage, Paths.Repository + "deploy/image.sh", name, architecture,
                In("image.tar"), "-nodeReuse:false",
            ]);
        TarFile.ExtractToDirectory(In("image.tar"), folder.Path, overwriteFiles: false);
        var manifest = JsonNode.Parse(File.ReadAllText(In("manifest.json")))![0]!;
        var config = JsonNode.Parse(File.ReadAllText(In($"{manifest["Config"]}")))!["config"]!;
        var layer = In($"{manifest["Layers"]![0]}");

        Assert.Equal(("1654", $"quorate/{name}"), ($"{config["User"]}", $"{config["Labels"]!["org.opencontainers.image.title"]}"));
        Assert.Matches(@"(?m)^drwx\S+ 1654/.* \./data/?$", await LocalServer.RunAsync("tar", "xvvf", layer, "--numeric-owner", "--no-same-owner", "-C", folder.Path));
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(In($"{manifest["Config"]}")))) + ".json", $"{manifest["Config"]}");

        Assert.Contains($"DOTNET_GCgen0size={gen0Size}", config["Env"]!.AsArray().GetValues<string>());
        var notices = File.ReadAllText(In("app/THIRD-PARTY-NOTICES.txt"));
        Assert.Contains("\nSystem.CommandLine ", notices);
        Assert.Equal(name == "gateway", notices.Contains("\nMudBlazor ") && notices.Contains("Monaco Editor"));
        Assert.False(Directory.Exists(In("app/runtimes")), "The image has libraries for other platforms.");
        var entrypoint = InImage(config["Entrypoint"]!.AsArray().GetValues<string>());
        if (name == "node")
        {
            Assert.Equal([In("app/quorate-node")], entrypoint);
            Assert.Equal(architecture, CompiledFor(entrypoint[0]));
            Assert.Empty(Directory.GetFiles(In("app"), "*.dll"));
            Assert.Contains("\nMicrosoft.NETCore.App.Runtime", notices);
        }
        else
        {
            Assert.Equal(architecture, PrecompiledFor(In("app/Quorate.Core.dll")));
        }

        if (architecture.Replace("amd", "x") != Paths.Architecture)
        {
            return;
        }

        Assert.Contains("--data", await LocalServer.RunAsync(entrypoint[0], [.. entrypoint[1..], "--help"]));

        // The check in bash also prints the response's headers.
        var check = InImage(config["Healthcheck"]!["Test"]!.AsArray().GetValues<string>().Skip(1));
        var target = Regex.Replace(check[^1], @"127\.0\.0\.1:\d+", address);
        var printed = await LocalServer.RunAsync(check[0], [.. check[1..^1], target]);
        Assert.Equal("well", printed.Split("\r\n\r\n")[^1].Trim());

        string In(string file) => Path.Combine(folder.Path, file);

        string[] InImage(IEnumerable<string> command) => [.. command.Select(word => word.Replace("/app/", In("app/")))];
    }

    /// <summary>Reads the machine type from the header of an ELF file.</summary>
    private static string CompiledFor(string program)
    {
        const int MachineOffset = 18;
        return BitConverter.ToUInt16(File.ReadAllBytes(program), MachineOffset) switch
        {
            62 => "amd64",
            183 => "arm64",
            var other => $"machine {other}",
        };
    }

    /// <summary>ReadyToRun code combines the machine type with a constant for the operating system.</summary>
    private static string PrecompiledFor(string assembly)
    {
        const int Linux = 0x7B79;
        using var reader = new PEReader(File.OpenRead(assembly));
        return ((Machine)((int)reader.PEHeaders.CoffHeader.Machine ^ Linux)).ToString().ToLowerInvariant();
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
        registry.MapGet(Routes.Ready, () => Results.Text("well"));
        await registry.StartAsync();
        return registry;
    }
}
