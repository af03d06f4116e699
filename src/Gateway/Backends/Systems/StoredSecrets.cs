using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Replaces the masks of an edited connection string by the stored secrets, unless a secret would reach another server.</summary>
internal static class StoredSecrets
{
    /// <summary>Beside the hosts and TLS, these options decide which server receives a password, and in which form.</summary>
    private static readonly string[] ServerOptions = ["ca", "master", "sasl", "tokenEndpoint", "tokenCa"];

    private static readonly string[] RegistryOptions = ["registryCa", "registryTokenEndpoint", "registryTokenCa"];

    /// <param name="stored">Empty if there is no stored connection string.</param>
    /// <exception cref="FormatException">The edited text is not valid, or a mask cannot be replaced.</exception>
    public static string Restore(string edited, string stored)
    {
        var text = ConnectionText.Parse(edited);
        if (!text.HasMask)
        {
            return edited;
        }

        var kept = ConnectionText.Parse(stored);
        var target = ConnectionString.Parse(edited);
        var source = TryParse(stored);
        var hasSameServers = source is not null && ServersOf(source).SequenceEqual(ServersOf(target));
        var hasSameRegistry = source is not null && RegistryOf(source).SequenceEqual(RegistryOf(target));
        if (text.Password == SystemConnection.Mask)
        {
            Require("the password", kept.Password != "", hasSameServers);
            text = text.WithPassword(kept.Password);
        }

        return (text with { Options = [.. text.Options.Select(RestoreOption)] }).ToString();

        string RestoreOption(string option)
        {
            if (!ConnectionText.IsMasked(option))
            {
                return option;
            }

            var name = ConnectionText.NameOf(option);
            var original = kept.Options.LastOrDefault(each => ConnectionText.NameOf(each) == name);
            var isSameTarget = name.StartsWith("registry", StringComparison.Ordinal) ? hasSameRegistry : hasSameServers;
            Require($"'{name}'", original is not null, isSameTarget && ConnectionText.Mask(original ?? "") == ConnectionText.Mask(option));
            return original!;
        }
    }

    private static void Require(string secret, bool isStored, bool isSameTarget)
    {
        if (!isStored)
        {
            throw new FormatException($"has {SystemConnection.Mask} for {secret}, but no such secret is stored. Enter the secret");
        }

        if (!isSameTarget)
        {
            throw new FormatException(
                $"changes the address or the security options for {secret}. A stored secret is not sent to a changed address. Enter it again");
        }
    }

    /// <summary>Without <c>sentinelPassword</c>, the sentinels receive the password of the Redis.</summary>
    private static object?[] ServersOf(ConnectionString address) =>
    [
        address.Kind,
        address.UsesTls,
        address["sentinelPassword"] is null,
        .. ServerOptions.Select(option => address[option]),
        .. address.Hosts.Select(host => host.ToLowerInvariant()).Order(StringComparer.Ordinal),
    ];

    private static string?[] RegistryOf(ConnectionString address) =>
    [
        address.Registry?.GetComponents(UriComponents.HttpRequestUrl, UriFormat.UriEscaped),
        .. RegistryOptions.Select(option => address[option]),
    ];

    /// <summary>A stored connection string is not valid on a gateway that lacks one of its files.</summary>
    private static ConnectionString? TryParse(string text)
    {
        try
        {
            return ConnectionString.Parse(text);
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
