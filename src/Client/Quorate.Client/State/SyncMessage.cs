using System.Text.Json;

namespace Quorate.Client;

/// <summary>What goes to the subscribers of a topic: the new value itself, so that nobody has to ask for it.</summary>
internal sealed record SyncMessage(long Version, JsonElement Value)
{
    internal const string ByReflection = "Values of any type are turned into JSON by reflection. An ISyncBackend takes JSON, and needs none.";
}
