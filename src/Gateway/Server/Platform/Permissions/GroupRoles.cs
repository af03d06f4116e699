using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Primitives;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Permissions;

/// <summary>
/// Gives the user of an OpenID provider the roles that the current configuration maps to the user's groups. A session
/// stores a short hash of each group, so its cookie does not grow with the length of names or the number of roles.
/// </summary>
internal sealed class GroupRoles(IConfiguration configuration)
{
    /// <summary>Groups without a role fill a session up to this number, because they can get one later.</summary>
    private const int MaxGroups = 50;

    private const int HashBytes = 8;

    private volatile Mapping? _mapping;

    /// <summary>Returns the value for <see cref="SignedIn.Groups"/>.</summary>
    public string Pack(IEnumerable<string> groups)
    {
        var mapping = Current();
        var hashes = groups.ToLookup(mapping.ByName.ContainsKey, HashOf);
        var mapped = hashes[true].Distinct().ToList();

        // A group must not gain the roles of another through an equal hash.
        var others = hashes[false].Where(hash => !mapping.ByHash.Contains(hash));
        return string.Join(' ', mapped.Union(others).Take(Math.Max(MaxGroups, mapped.Count)));
    }

    public List<string> RolesOf(SignedIn session)
    {
        var mapping = Current();
        var hashes = session.Groups?.Split(' ') ?? [];
        return [.. hashes.SelectMany(hash => mapping.ByHash[hash]).SelectMany(roles => roles).Distinct()];
    }

    private Mapping Current()
    {
        var mapping = _mapping;
        if (mapping is null || mapping.Reload.HasChanged)
        {
            var reload = configuration.GetReloadToken();
            var byName = ProviderConfiguration.RolesOfGroups(configuration);
            mapping = new(reload, byName, byName.ToLookup(group => HashOf(group.Key), group => group.Value));
            _mapping = mapping;
        }

        return mapping;
    }

    /// <summary>A group of the same name at another provider is another group.</summary>
    private string HashOf(string group)
    {
        var provider = ProviderConfiguration.AuthorityOf(configuration, ProviderConfiguration.Oidc);
        var name = $"{provider?.AbsoluteUri.TrimEnd('/')} {group.ToUpperInvariant()}";
        return Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(0, HashBytes));
    }

    private sealed record Mapping(
        IChangeToken Reload, Dictionary<string, string[]> ByName, ILookup<string, string[]> ByHash);
}
