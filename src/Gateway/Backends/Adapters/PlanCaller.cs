using System.Collections.Concurrent;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>The caller of an action that can meet further objects while it runs.</summary>
internal sealed class PlanCaller(Rights rights, string system)
{
    private readonly ConcurrentDictionary<string, bool> _admitted = new();

    public Rights Rights => rights;

    /// <summary>Each enumeration returns the objects that have been admitted until then.</summary>
    public IEnumerable<string> Admitted => _admitted.Select(each => each.Key).Order(StringComparer.Ordinal);

    /// <exception cref="RefusedRequestException">The caller may not change an object.</exception>
    public void Admit(IEnumerable<RelatedObject> objects)
    {
        foreach (var related in objects)
        {
            related.Require(rights, AccessLevels.Manage, system);
            _admitted[related.Name] = true;
        }
    }
}
