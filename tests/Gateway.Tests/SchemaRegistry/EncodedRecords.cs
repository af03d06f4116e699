using System.Text.Json;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>Records from the independent encoders <c>avsc</c> and <c>protobufjs</c>, and the registry's responses for their schemas.</summary>
internal sealed record EncodedRecords(Dictionary<string, JsonElement> Responses, List<EncodedRecords.Sample> Records)
{
    private static readonly Lazy<Task<EncodedRecords>> Shared = new(EncodeAsync);
    private static readonly Lazy<Task<string>> Installed = new(InstallAsync);

    public Sample this[string name] => Records.Single(record => record.Name == name);

    public static async Task<EncodedRecords> RegisterAsync(StubSchemaRegistry registry)
    {
        var encoded = await Shared.Value;
        foreach (var (path, response) in encoded.Responses)
        {
            registry.Responses[path] = response.GetRawText();
        }

        return encoded;
    }

    /// <summary>Runs a script of the folder <c>encoder</c>.</summary>
    public static async Task RunAsync(string script, params string[] arguments) =>
        await Npm.RunAsync(await Installed.Value, ["run", script, "--", .. arguments]);

    private static async Task<string> InstallAsync()
    {
        var folder = Path.Combine(AppContext.BaseDirectory, "SchemaRegistry", "encoder");
        if (!Directory.Exists(Path.Combine(folder, "node_modules")))
        {
            await Npm.RunAsync(folder, "install", "--no-package-lock", "--no-audit", "--no-fund", "--ignore-scripts", "--silent");
        }

        return folder;
    }

    private static async Task<EncodedRecords> EncodeAsync()
    {
        var file = Path.GetTempFileName();
        await RunAsync("encode", file);
        var text = await File.ReadAllTextAsync(file);
        File.Delete(file);
        return JsonSerializer.Deserialize<EncodedRecords>(text, JsonSerializerOptions.Web)!;
    }

    /// <param name="Json">What the gateway must show.</param>
    /// <param name="Header">The schema id, if the value does not begin with it.</param>
    public sealed record Sample(string Name, string Type, string? MessageName, byte[] Value, JsonElement Json, byte[]? Header);
}
