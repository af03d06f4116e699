using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Quorate.Server.Platform.Hosting;

/// <summary>Remembers what was computed from an immutable source, for as long as that source is in use.</summary>
internal sealed class Memo<TKey, TValue>
    where TKey : notnull
{
    private readonly ConditionalWeakTable<object, ConcurrentDictionary<TKey, Lazy<TValue>>> _known = [];

    /// <param name="key">Everything besides the source that the value depends on.</param>
    public TValue Of(object source, TKey key, Func<TValue> compute) =>
        _known.GetOrCreateValue(source).GetOrAdd(key, _ => new(compute, LazyThreadSafetyMode.PublicationOnly)).Value;
}
