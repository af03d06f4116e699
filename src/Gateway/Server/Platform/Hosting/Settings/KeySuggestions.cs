using Quorate.Client.Coordination;

namespace Quorate.Server.Platform.Hosting.Settings;

/// <summary>Finds the setting that an unknown key probably means.</summary>
internal static class KeySuggestions
{
    public const string Product = "quorate";

    /// <summary>Omits the key that only applications read, because they name their connections freely.</summary>
    private static readonly string[][] Paths =
    [
        .. from key in GatewaySettings.Keys
           where key.Contains(':') && key != Deployment.GatewayKey
           select key.Split(':'),
    ];

    private static readonly Dictionary<string, string> ByLetters =
        Paths.Where(path => !IsPlaceholder(path[^1])).Select(path => string.Join(':', path)).ToDictionary(Letters);

    /// <summary>Whether the key begins with the name of one of our sections.</summary>
    public static bool IsInSection(string key) => Paths.Any(path => BeginsAlike(path, key));

    /// <summary>The setting whose whole key is nearly the same, perhaps after the product's name.</summary>
    public static string? Misspelled(string key)
    {
        if (key.StartsWith(Product, StringComparison.OrdinalIgnoreCase))
        {
            key = key[Product.Length..].TrimStart(':');
        }

        return ByLetters.GetValueOrDefault(Letters(key)) ?? PartByPart(key.Split(':'));
    }

    /// <summary>The setting whose short option or whose key without its section is this key.</summary>
    public static string? Shortened(string key)
    {
        var option = GatewaySettings.All.FirstOrDefault(
            setting => $"--{key}".Equals(setting.Option, StringComparison.OrdinalIgnoreCase));
        var path = Array.Find(
            Paths, path => path.Length > 2 && string.Join(':', path[1..]).Equals(key, StringComparison.OrdinalIgnoreCase));
        return option?.Key ?? (path is null ? null : string.Join(':', path));
    }

    /// <summary>The setting with nearly the same last part, preferably in the key's own section.</summary>
    public static string? Misplaced(string key)
    {
        var candidates = Paths.Where(path => !IsPlaceholder(path[^1]))
            .OrderByDescending(path => BeginsAlike(path, key))
            .ToList();
        var name = NameSimilarity.Closest(key.Split(':')[^1], candidates.Select(path => path[^1]));
        return name is null ? null : string.Join(':', candidates.First(path => path[^1] == name));
    }

    private static string? PartByPart(string[] parts)
    {
        var paths = Array.FindAll(Paths, path => path.Length == parts.Length);
        for (var depth = 0; depth < parts.Length && paths.Length > 0; depth++)
        {
            if (IsPlaceholder(paths[0][depth]))
            {
                return string.Join(':', paths[0][..depth].Append(parts[depth]));
            }

            var name = NameSimilarity.Closest(parts[depth], paths.Select(path => path[depth]).Distinct());
            paths = Array.FindAll(paths, path => path[depth] == name);
        }

        return paths is [var found] ? string.Join(':', found) : null;
    }

    private static bool BeginsAlike(string[] path, string key) =>
        path[0].Equals(key.Split(':')[0], StringComparison.OrdinalIgnoreCase);

    private static bool IsPlaceholder(string part) => part.StartsWith('<');

    private static string Letters(string key) => string.Concat(key.Where(char.IsLetterOrDigit)).ToLowerInvariant();
}
