using System.Text.Json;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>Records from the independent encoders <c>avsc</c> and <c>protobufjs</c>, and the registry's responses for their schemas.</summary>
internal sealed record EncodedRecords(Dictionary<string, JsonElement> Responses, List<EncodedRecords.Sample> Records)
{
    private static readonly Lazy<Task<EncodedRecords>> Shared = new(EncodeAsync);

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

    private static async Task<EncodedRecords> EncodeAsync()
    {
        var (folder, file) = (Path.Combine(AppContext.BaseDirectory, "SchemaRegistry", "encoder"), Path.GetTempFileName());
        if (!Directory.Exists(Path.Combine(folder, "node_modules")))
        {
            await Npm.RunAsync(folder, "install", "--no-package-lock", "--no-audit", "--no-fund", "--ignore-scripts", "--silent");
        }

        await Npm.RunAsync(folder, "run", "encode", "--", file);
        var text = await File.ReadAllTextAsync(file);
        File.Delete(file);
        return JsonSerializer.Deserialize<EncodedRecords>(text, JsonSerializerOptions.Web)!;
    }

    /// <param name="Json">What the gateway must show.</param>
    /// <param name="Header">The schema id, if the value does not begin with it.</param>
    public sealed record Sample(string Name, string Type, string? MessageName, byte[] Value, JsonElement Json, byte[]? Header);
}
