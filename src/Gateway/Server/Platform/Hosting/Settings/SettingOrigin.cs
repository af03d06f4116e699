using Microsoft.Extensions.Configuration.EnvironmentVariables;

namespace Quorate.Server.Platform.Hosting.Settings;

/// <summary>Where the value of a key comes from.</summary>
/// <param name="Source">One of <see cref="SettingSources"/>.</param>
/// <param name="Place">The file or the environment variable; null for other sources.</param>
internal readonly record struct SettingOrigin(string Source, string? Place)
{
    /// <summary>The last source with a value for the key, or for an item of its array.</summary>
    public static SettingOrigin Of(IConfiguration configuration, string key)
    {
        string[] keys = [key, .. configuration.GetSection(key).GetChildren().Select(item => item.Path)];
        var found =
            from provider in (configuration as IConfigurationRoot)?.Providers ?? []
            from each in keys.Where(name => provider.TryGet(name, out var value) && !string.IsNullOrEmpty(value)).Take(1)
            select Of(provider, each);
        return found.LastOrDefault(new SettingOrigin(SettingSources.Default, null));
    }

    public static SettingOrigin Of(IConfigurationProvider provider, string key) => provider switch
    {
        EnvironmentVariablesConfigurationProvider => new(SettingSources.Environment, Secrets.VariableOf(key)),
        FileConfigurationProvider { Source: var file } =>
            new(SettingSources.File, file.FileProvider?.GetFileInfo(file.Path!).PhysicalPath ?? file.Path),
        _ => new(SettingSources.CommandLine, null),
    };
}
