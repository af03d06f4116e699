using System.Text.Json;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.Repositories;

namespace Quorate.Extensions;

/// <summary>Each element is a key of its own, so replicas that start together never overwrite each other's.</summary>
internal sealed class QuorateKeyRing(QuorateClient client, string prefix) : IXmlRepository
{
    public IReadOnlyCollection<XElement> GetAllElements() => Calls.Block(() => client.ReadKeysAsync(prefix))
        .Where(key => key.Key.IndexOf('/', prefix.Length) < 0)
        .Select(key => XElement.Parse(key.Value.ToString()!))
        .ToList();

    public void StoreElement(XElement element, string friendlyName)
    {
        var xml = JsonSerializer.SerializeToElement(element.ToString(SaveOptions.DisableFormatting), StoredJson.Default.String);
        Calls.Block(() => Calls.InTimeAsync(cancel => client.PutKeyAsync($"{prefix}{Guid.NewGuid():N}", xml, cancellation: cancel)));
    }
}
