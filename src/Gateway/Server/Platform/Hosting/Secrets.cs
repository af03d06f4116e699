using Quorate.Logs.Connections;
using Quorate.Node.Storage;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Settings that only we may know. Options of a process are shown to every user of the machine, so that each of these comes from the environment,
/// from <c>appsettings.json</c>, or from a file of its own, which the same key with <c>File</c> at its end names.
/// </summary>
internal static class Secrets
{
    public const string Archive = "ConnectionStrings:Archive";
    public const string AlertChannels = "Alerts:Channels";
    public const string AnchoringUrl = "Anchoring:Url";

    public const string Log = "Cluster:Log";
    public const string RegionTopic = "Regions:Topic";
    public const string Systems = "Systems";

    public const string Redis = "ConnectionStrings:Redis";

    public static IEnumerable<string> Keys => GatewaySettings.All.Where(setting => setting.IsSecret).Select(setting => setting.Key);

    /// <summary>Puts what the files hold where it is looked for.</summary>
    /// <exception cref="StartupException">A file cannot be read, or there is a secret beside it; lists every error.</exception>
    public static void ReadFiles(ConfigurationManager configuration)
    {
        var errors = new List<string>();
        foreach (var key in Keys)
        {
            if (configuration[FileOf(key)] is not { Length: > 0 } file)
            {
                continue;
            }

            if (!string.IsNullOrEmpty(GatewaySettings.TextOf(configuration, key)))
            {
                errors.Add($"{key} and {FileOf(key)} cannot both be set.");
                continue;
            }

            try
            {
                // Alert channels have their own comments, and their errors name lines.
                var text = key == AlertChannels ? File.ReadAllText(file).Trim() : SecretText.ReadSecret(file);
                configuration[key] = text is { Length: > 0 } secret ? secret : throw new IOException($"'{file}' is empty.");
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                errors.Add($"{FileOf(key)}: {error.Message}");
            }
        }

        if (errors.Count > 0)
        {
            throw new StartupException(errors);
        }
    }

    /// <summary>A secret that others know as well, perhaps two of them; null when none is set. One from a file follows the file.</summary>
    /// <param name="errors">Gets what is wrong with it.</param>
    public static ClusterSecret? Read(IConfiguration configuration, string key, List<string> errors)
    {
        try
        {
            return configuration[FileOf(key)] is { Length: > 0 } file ? ClusterSecret.FromFile(file)
                : GatewaySettings.TextOf(configuration, key) is { Length: > 0 } text ? ClusterSecret.Of(text)
                : null;
        }
        catch (FormatException error)
        {
            errors.Add($"{key}: {error.Message}.");
            return null;
        }
    }

    /// <summary>The certificates in a directory; null when none is set.</summary>
    /// <param name="errors">Gets what is wrong with them.</param>
    public static TlsFiles? ReadTls(IConfiguration configuration, string key, List<string> errors)
    {
        try
        {
            return configuration[key] is { Length: > 0 } directory ? new TlsFiles(directory) : null;
        }
        catch (TransportException error)
        {
            errors.Add($"{key}: {error.Message}");
            return null;
        }
    }

    /// <summary>How an engine is reached; null when that is not set.</summary>
    /// <param name="errors">Gets what is wrong with it.</param>
    public static ConnectionString? ReadConnection(IConfiguration configuration, string key, List<string> errors, params string[] kinds)
    {
        try
        {
            var connection = configuration[key] is not { Length: > 0 } text ? null
                : ConnectionString.Parse(text) is var address && kinds.Contains(address.Kind) ? address
                : throw new FormatException($"must begin with {string.Join(" or ", kinds.Select(kind => kind + "://"))}");
            if (connection?.Kind == ConnectionString.Kafka && ConnectionString.KafkaPlatformError is { } unsupported)
            {
                errors.Add($"{key}: {unsupported}");
            }

            return connection;
        }
        catch (FormatException error)
        {
            errors.Add($"{key} {error.Message}.");
            return null;
        }
    }

    /// <summary>What is wrong with an option of the command line; null when everybody may know it.</summary>
    public static string? Problem(string option, string value)
    {
        const string Shown = "would expose the secret in the process list.";
        var key = Keys.FirstOrDefault(key => $"{option}:".StartsWith($"--{key}:", StringComparison.OrdinalIgnoreCase));
        if (key is null)
        {
            // Such as that of a certificate of the server's.
            var isSecret = option.EndsWith(":Password", StringComparison.OrdinalIgnoreCase) || (option.StartsWith($"--{Systems}:", StringComparison.OrdinalIgnoreCase) && ConnectionString.HasSecret(value));
            return isSecret ? $"{option} {Shown} Set the environment variable {VariableOf(option[2..])}." : null;
        }

        return (key is Redis or Log or RegionTopic && !ConnectionString.HasSecret(value)) || (key is AnchoringUrl && SettingRules.IsOrigin(value))
            ? null
            : $"{option} {Shown} Put it in a file and pass --{FileOf(key)}, or set the environment variable {VariableOf(key)}.";
    }

    /// <summary>The variable of the environment that holds a setting.</summary>
    public static string VariableOf(string key) => key.Replace(":", "__", StringComparison.Ordinal);

    /// <summary>The setting that names the file with a secret.</summary>
    public static string FileOf(string key) => key + "File";
}
