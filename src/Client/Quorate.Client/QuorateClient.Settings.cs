using System.Text.Json;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    private bool _resetsNulls;

    /// <summary>A client whose writes of a definition reset each setting that is null to its default.</summary>
    /// <remarks>Any other client keeps the stored value of such a setting.</remarks>
    public QuorateClient Replacing() => Copy(copy => copy._resetsNulls = true);

    private HttpRequestMessage PutSettings(string path, IDefinitionSettings settings, string? reason)
    {
        var request = Request(HttpMethod.Put, path, settings, reason);
        if (_resetsNulls)
        {
            return request;
        }

        var type = ClientJson.Contract.GetTypeInfo(settings.GetType());
        var body = JsonSerializer.SerializeToNode(settings, type)!.AsObject();
        foreach (var (name, _) in body.Where(member => member.Value is null).ToList())
        {
            body.Remove(name);
        }

        request.Content = new StringContent(body.ToJsonString(type.Options), null, "application/json");
        return request;
    }
}
