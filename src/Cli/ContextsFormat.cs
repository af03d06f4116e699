namespace Quorate.Cli;

/// <summary>The format of <c>contexts.json</c>. Nearly every command reads the file, and the serializer's setup would take longer than the request.</summary>
internal static class ContextsFormat
{
    private const string Expected = "It must have the member 'all', and each context in it must have a 'url'.";

    /// <exception cref="JsonException">The text is not JSON.</exception>
    /// <exception cref="FormatException">A member is missing or has the wrong type.</exception>
    public static Contexts Parse(string text)
    {
        var root = MembersOf(JsonElement.Parse(text, JsonText.Commented), StringComparer.OrdinalIgnoreCase);
        var all = new Dictionary<string, Context>();
        foreach (var (name, json) in MembersOf(root.Remove("all", out var listed) ? listed : null, StringComparer.Ordinal))
        {
            var members = MembersOf(json, StringComparer.OrdinalIgnoreCase);
            var url = Take(members, "url") ?? throw new FormatException(Expected);
            all[name] = new(url, Take(members, "token"), Take(members, "tokenFile")) { Other = members };
        }

        return new(Take(root, "current"), all) { Other = root };
    }

    public static string Of(Contexts contexts)
    {
        var all = contexts.All.OrderBy(each => each.Key, StringComparer.OrdinalIgnoreCase).ToDictionary(
            each => each.Key,
            each => With(new() { ["url"] = each.Value.Url, ["token"] = each.Value.Token, ["tokenFile"] = each.Value.TokenFile }, each.Value.Other));
        return JsonText.Of(With(new() { ["current"] = contexts.Current, ["all"] = all }, contexts.Other));

        static Dictionary<string, object?> With(Dictionary<string, object?> known, Dictionary<string, object?>? other) => new(known.Concat(other ?? []));
    }

    private static Dictionary<string, object?> MembersOf(object? value, StringComparer names)
    {
        var members = new Dictionary<string, object?>(names);
        foreach (var member in value is JsonElement { ValueKind: JsonValueKind.Object } json ? json.EnumerateObject() : throw new FormatException(Expected))
        {
            members[member.Name] = member.Value;
        }

        return members;
    }

    private static string? Take(Dictionary<string, object?> members, string name) => (members.Remove(name, out var value) ? value : null) switch
    {
        null or JsonElement { ValueKind: JsonValueKind.Null } => null,
        JsonElement { ValueKind: JsonValueKind.String } text => text.GetString(),
        _ => throw new FormatException($"The member '{name}' must be a string."),
    };
}
