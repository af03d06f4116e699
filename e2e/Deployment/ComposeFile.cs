using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace Quorate.EndToEnd.Deployment;

/// <summary>A service of <c>docker-compose.yml</c>, combined with the stage of the Dockerfile that it builds.</summary>
/// <param name="Files">The source of each path in the container: a named volume, or an absolute path on this machine.</param>
internal sealed record ComposeService(
    string Name, string? Image, string[] Command, string[]? HealthCheck, Dictionary<string, string> Variables,
    Dictionary<string, string> Files, Dictionary<string, string> Dependencies, string[] Ports);

/// <summary>Reads the parts of the Compose and Dockerfile formats that the deployment uses.</summary>
internal static class ComposeFile
{
    /// <summary>
    /// The test run has already built or published these projects, so the Dockerfile's publishes are not repeated.
    /// </summary>
    private static readonly Dictionary<string, string> Programs = new()
    {
        ["src/Cluster/Node"] = Paths.NodeAssembly,
        ["src/Gateway"] = Paths.GatewayAssembly,
        ["src/Cli"] = Paths.CliAssembly,
    };

    public static Dictionary<string, ComposeService> Read() =>
        Parse()["services"]!.AsObject().ToDictionary(each => each.Key, each => ServiceOf(each.Key, each.Value!));

    /// <summary>The file with its anchors resolved. Every scalar is a string.</summary>
    public static JsonNode Parse()
    {
        var parser = new MergingParser(new Parser(new StringReader(File.ReadAllText(InRepository("docker-compose.yml")))));
        return JsonSerializer.SerializeToNode(new Deserializer().Deserialize(parser))!;
    }

    private static ComposeService ServiceOf(string name, JsonNode service)
    {
        var image = new Stage();
        if (service["build"] is { } build)
        {
            image.Apply(File.ReadAllText(InRepository($"{build["dockerfile"]}")).Replace("\\\n", ""), $"{build["target"]}");
        }

        foreach (var (variable, value) in service["environment"]?.AsObject() ?? [])
        {
            image.Variables[variable] = $"{value}";
        }

        foreach (var mount in Words(service["volumes"]).Select(mount => mount.Split(':')))
        {
            image.Files[mount[1]] = mount[0].StartsWith('.') ? InRepository(mount[0]) : mount[0];
        }

        var entrypoint = service["entrypoint"] is { } own ? Words(own) : image.Entrypoint;
        var dependencies = service["depends_on"]?.AsObject() ?? [];
        return new(
            name,
            (string?)service["image"],
            [.. entrypoint, .. Words(service["command"])],
            service["healthcheck"]?["disable"] is null ? image.HealthCheck : null,
            image.Variables,
            image.Files,
            dependencies.ToDictionary(each => each.Key, each => $"{each.Value!["condition"]}"),
            Words(service["ports"]));
    }

    private static string[] Words(JsonNode? list) => [.. (list?.AsArray() ?? []).Select(word => $"{word}".Replace("$$", "$"))];

    private static string InRepository(string path) => Path.GetFullPath(path, Paths.Repository);

    private sealed class Stage
    {
        public Dictionary<string, string> Variables { get; } = [];

        public Dictionary<string, string> Files { get; } = [];

        public string[] Entrypoint { get; private set; } = [];

        public string[]? HealthCheck { get; private set; }

        public void Apply(string dockerfile, string target)
        {
            var stage = Regex.Match(dockerfile, $@"(?ms)^FROM (?<base>\S+) AS {target}\n(?<body>.*?)(?=^FROM|\z)");
            Assert.True(stage.Success, $"The Dockerfile has no stage {target}.");
            if (!stage.Groups["base"].Value.Contains(':'))
            {
                Apply(dockerfile, stage.Groups["base"].Value);
            }

            foreach (var line in stage.Groups["body"].Value.Split('\n'))
            {
                switch (line.Split(' '))
                {
                    case ["ENV", var assignment]:
                        Variables[assignment.Split('=')[0]] = assignment.Split('=')[1];
                        break;
                    case ["ENTRYPOINT", ..]:
                        Entrypoint = ArrayIn(line);
                        break;
                    case ["HEALTHCHECK", ..]:
                        HealthCheck = ArrayIn(line);
                        break;
                    case ["COPY", "--from=build", var output, var folder]:
                        var project = Regex.Match(dockerfile, $@"dotnet publish (\S+) [^&]*-o {output} ").Groups[1].Value;
                        Files[folder] = Path.GetDirectoryName(Programs[project])!;
                        break;
                    case ["COPY", .. var sources, var destination]:
                        foreach (var source in sources.Where(word => !word.StartsWith("--", StringComparison.Ordinal)))
                        {
                            var inside = destination.EndsWith('/') ? destination + Path.GetFileName(source) : destination;
                            Files[inside] = InRepository(source);
                        }

                        break;
                }
            }
        }

        private static string[] ArrayIn(string line) => JsonSerializer.Deserialize<string[]>(line[line.IndexOf('[')..])!;
    }
}
