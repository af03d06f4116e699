using System.Text.Json;

namespace Quorate.Client;

/// <summary>What goes to the subscribers of a topic: the new value itself, so that nobody has to ask for it.</summary>
internal sealed record SyncMessage(long Version, JsonElement Value)
{
    internal const string ByReflection = "Values of arbitrary types are serialized by reflection. Use ISyncBackend, which takes JSON, to avoid reflection.";
}
