using System.Text.Json.Nodes;

namespace Quorate.Cli.Config;

/// <summary>One kind of object in a configuration file. An object's fields are the body of a <c>PUT</c> to its route.</summary>
internal sealed class ConfigSection(string name, string noun, Func<string, string> route)
{
    private const int StoredLimit = 64;

    public static readonly ConfigSection Systems = new("systems", "system", system => Routes.OfSystem(system))
    {
        SecretField = "connectionString",
        Limit = StoredLimit,
    };

    public static readonly ConfigSection Roles = new("roles", "role", Routes.Role);
    public static readonly ConfigSection Accounts = new("accounts", "account", Routes.Account) { Reference = ("roles", Roles) };

    public static readonly ConfigSection Views = new("views", "view", Routes.SavedView)
    {
        Reference = ("systems", Systems),
        Limit = StoredLimit,
    };

    public static readonly ConfigSection Rules = new("rules", "rule", Routes.AlertRule);

    /// <summary>An override's name is its rule, its match and its subject, with a space after the first two.</summary>
    public static readonly ConfigSection Overrides = new("overrides", "override", RouteOfOverride);

    public static readonly ConfigSection Channels = new("channels", "channel", Routes.AlertChannel)
    {
        SecretField = "address",
        Reference = ("view", Views),
        Limit = StoredLimit,
    };

    public static readonly ConfigSection Queues = new("queues", "queue", Routes.Queue) { Area = AccessAreas.Queues };

    public static readonly ConfigSection Workflows = new("workflows", "workflow", Routes.Workflow)
    {
        Area = AccessAreas.Workflows,
    };

    /// <summary>A section comes after the section that it refers to.</summary>
    public static readonly ConfigSection[] All = [Systems, Roles, Accounts, Views, Rules, Overrides, Channels, Queues, Workflows];

    public string Name => name;

    public string Noun => noun;

    public Func<string, string> Route => route;

    /// <summary>The only field that can refer to environment variables.</summary>
    public string? SecretField { get; private init; }

    /// <summary>The field that names objects of another section.</summary>
    public (string Field, ConfigSection Section)? Reference { get; private init; }

    /// <summary>The area in which a deletion needs the level <c>manage</c>; null if it needs what a write needs.</summary>
    public string? Area { get; private init; }

    /// <summary>The number of objects that a gateway stores at most.</summary>
    public int Limit { get; private init; } = int.MaxValue;

    public JsonElement Schema => ConfigSchema.FieldsOf(ConfigSchema.Root)[name].GetProperty("additionalProperties");

    /// <summary>The given sections in their order. Overrides belong to their rules, so the rules include them.</summary>
    public static List<ConfigSection> Where(Func<ConfigSection, bool> isGiven) =>
        [.. All.Where(section => isGiven(section) || (section == Overrides && isGiven(Rules)))];

    /// <summary>The objects that one of this section's objects names, each with its place in the body.</summary>
    public List<(string Field, ObjectId Target)> ReferencesOf(JsonObject? body)
    {
        if (Reference is not var (field, section))
        {
            return [];
        }

        return body?[field] switch
        {
            JsonArray names => [.. names.Select((each, index) => ($"{field}[{index}]", new ObjectId(section, (string)each!)))],
            JsonValue only when (string)only! != "" => [(field, new ObjectId(section, (string)only!))],
            _ => [],
        };
    }

    private static string RouteOfOverride(string name)
    {
        var parts = name.Split(' ', 3);
        return Routes.AlertOverride(parts[0], parts[1], parts[2]);
    }
}

/// <summary>Identifies an object in a file or at a gateway.</summary>
internal sealed record ObjectId(ConfigSection Section, string Name)
{
    /// <summary>The object's place in a file.</summary>
    public string Path => $"{Section.Name}.{Name}";

    public override string ToString() => $"{Section.Noun} {Name}";
}
