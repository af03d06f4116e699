using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>Short options of the command line, translated to configuration keys.</summary>
public static partial class CommandLine
{
    private static readonly Dictionary<string, string> Short =
        GatewaySettings.All.Where(setting => setting.Option is not null)
            .ToDictionary(setting => setting.Option!, setting => $"--{setting.Key}", StringComparer.Ordinal);

    /// <summary>An unset shell variable in one of these must not make the gateway found its own cluster.</summary>
    private static readonly Setting?[] ClusterSelectors =
        [GatewaySettings.Members, GatewaySettings.Log, GatewaySettings.Genesis];

    public static bool AsksForHelp(string[] args) => args.Any(arg => arg is "--help" or "-h" or "-?");

    /// <exception cref="StartupException">An option is not known, lacks its value, or is a secret.</exception>
    public static string[] Translate(string[] args)
    {
        var translated = new List<string>();
        for (var i = 0; i < args.Length; i++)
        {
            var (name, value) = args[i].Split('=', 2) is [var left, var right] && args[i].StartsWith("--", StringComparison.Ordinal)
                ? (left, right)
                : (args[i], null);
            if (name == GatewaySettings.DemoEnabled.Option)
            {
                translated.Add($"{Short[name]}={value ?? "true"}");
                continue;
            }

            if (!name.StartsWith("--", StringComparison.Ordinal) || !(Short.ContainsKey(name) || name.Contains(':') || IsHostOption(name)))
            {
                var meant = NameSimilarity.Closest(name, Short.Keys.Concat(GatewaySettings.All.Select(setting => $"--{setting.Key}")));
                throw new StartupException($"'{name}' is not an option. {(meant is null ? "" : $"Did you mean {meant}? ")}See --help.");
            }

            if (value is null && i + 1 == args.Length)
            {
                throw new StartupException($"{name} needs a value. See --help.");
            }

            value ??= args[++i];
            if (Secrets.Problem(name, value) is { } problem)
            {
                throw new StartupException(problem);
            }

            var option = Short.GetValueOrDefault(name, name);
            if (value.Length == 0 && ClusterSelectors.Contains(GatewaySettings.Find(option[2..])))
            {
                throw new StartupException($"{name} must not be empty. Omit it to start a cluster in this process.");
            }

            translated.Add(option);
            translated.Add(value);
        }

        return [.. translated];
    }

    private static bool IsHostOption(string name) => name is "--environment" or "--contentRoot" or "--applicationName" or "--webroot";
}
