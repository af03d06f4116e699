using System.Runtime.InteropServices;

namespace Quorate.Core.StateMachine.Locks;

/// <summary>The names of the locks that each owner holds. Most owners hold one, which needs no set.</summary>
internal sealed class HeldLocks
{
    // A string or a SortedSet<string>. Looked up, never enumerated.
    private readonly Dictionary<string, object> _byOwner = new(StringComparer.Ordinal);

    /// <summary>In ordinal order.</summary>
    public IEnumerable<string> Of(string owner) => _byOwner.GetValueOrDefault(owner) switch
    {
        string name => [name],
        SortedSet<string> names => names,
        _ => Array.Empty<string>(),
    };

    public void Add(string owner, string name)
    {
        ref var held = ref CollectionsMarshal.GetValueRefOrAddDefault(_byOwner, owner, out _);
        held = held is string only ? new SortedSet<string>(StringComparer.Ordinal) { only } : held ?? name;
        (held as SortedSet<string>)?.Add(name);
    }

    public void Remove(string owner, string name)
    {
        var held = _byOwner.GetValueOrDefault(owner);
        if (held is SortedSet<string> names ? names.Remove(name) && names.Count == 0 : name.Equals(held))
        {
            _byOwner.Remove(owner);
        }
    }
}
