using System.Text.Json;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.SchemaRegistry;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>A decoder for the topic <c>t</c>, with a stub registry and a manual clock.</summary>
public abstract class RegistryTestBase : IDisposable
{
    /// <summary>The framing of schema 1, in hexadecimal.</summary>
    protected const string Id = "0000000001";

    private protected StubSchemaRegistry Registry { get; } = new();

    private protected ManualClock Clock { get; } = new();

    public void Dispose() => Registry.Dispose();

    private protected static async Task<DecodedData> ValueAsync(RegistryDecoder decoder, string hex, string topic = "t")
    {
        var record = new RawRecord(0, null, Convert.FromHexString(hex), []);
        return (await decoder.PrepareAsync(topic, [record]))(record).Value!;
    }

    private protected RegistryDecoder Decoder(string? url = null) =>
        new(new(new RegistryClient(ConnectionString.Parse($"kafka://127.0.0.1?registry={url ?? Registry.Url}")).LoadAsync, Clock, default));

    /// <returns>The JSON, or else the error.</returns>
    protected async Task<string> ShownAsync(string hex)
    {
        var decoded = await ValueAsync(Decoder(), hex);
        return decoded.Error ?? decoded.Json!.Value.GetRawText();
    }

    protected void Respond(string path, object response) => Registry.Responses[path] = JsonSerializer.Serialize(response);
}
