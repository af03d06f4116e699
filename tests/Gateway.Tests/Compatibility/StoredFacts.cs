using System.Text.Json.Nodes;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>
/// Compares the values that a release returned with today's, but not the shape of the responses. A member that kept its
/// place must keep its value. One that was renamed or moved must have its values somewhere in the same object.
/// </summary>
internal static class StoredFacts
{
    private const int Shown = 20;

    public static void AssertKept(string recorded, string today)
    {
        var lost = Lost(recorded, today);
        Assert.True(lost.Count == 0, $"{lost.Count} stored facts differ:\n{string.Join('\n', lost.Take(Shown))}");
    }

    public static List<string> Lost(string recorded, string today) =>
        [.. Lost("", JsonNode.Parse(recorded), JsonNode.Parse(today))];

    private static IEnumerable<string> Lost(string path, JsonNode? recorded, JsonNode? today)
    {
        if (recorded is JsonObject members && today is JsonObject current)
        {
            return Renamed(members).SelectMany(member => Lost($"{path} / {member.Key}", member.Key, member.Value, current));
        }

        if (recorded is JsonArray items && today is JsonArray others && items.Count == others.Count)
        {
            return items.SelectMany((item, index) => Lost($"{path}[{index}]", item, others[index]));
        }

        if (JsonNode.DeepEquals(recorded, today))
        {
            return [];
        }

        return [$"{path}: was {recorded?.ToJsonString()}, is {today?.ToJsonString()}"];
    }

    private static IEnumerable<string> Lost(string path, string name, JsonNode? recorded, JsonObject today)
    {
        if (today.TryGetPropertyValue(name, out var value) && !IsRestructured(recorded, value))
        {
            return Lost(path, recorded, value);
        }

        return ValuesIn(recorded).Except(ValuesIn(today)).Select(missing => $"{path}: {missing} is missing");
    }

    /// <summary>Applies the upgrade steps of the changelog that replace one value by another.</summary>
    private static JsonObject Renamed(JsonObject recorded)
    {
        var members = recorded.DeepClone().AsObject();
        if (members["cause"] is JsonValue cause && FirstStoredForm.Kinds.ContainsKey($"{cause}"))
        {
            members["kind"] = $"{cause}";
            members.Remove("cause");
        }

        // Every rule now behaves as those with this member did.
        members.Remove("keepsGrace");
        return members;
    }

    /// <summary>For example, a name has become an object that contains the name.</summary>
    private static bool IsRestructured(JsonNode? recorded, JsonNode? today) =>
        recorded is not null && today is not null && recorded.GetType() != today.GetType();

    private static IEnumerable<string> ValuesIn(JsonNode? node) => node switch
    {
        null => [],
        JsonObject members => members.SelectMany(member => ValuesIn(member.Value)),
        JsonArray items => items.SelectMany(ValuesIn),
        _ => [node.ToJsonString()],
    };
}
