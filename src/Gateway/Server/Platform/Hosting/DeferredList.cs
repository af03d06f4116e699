using System.Collections;

namespace Quorate.Server.Platform.Hosting;

/// <summary>A list that is computed when it is first read.</summary>
/// <param name="items">Must not depend on anything that changes.</param>
internal sealed class DeferredList<T>(Func<IEnumerable<T>> items) : IReadOnlyList<T>
{
    private readonly Lazy<List<T>> _list = new(() => [.. items()]);

    public int Count => _list.Value.Count;

    public T this[int index] => _list.Value[index];

    public IEnumerator<T> GetEnumerator() => _list.Value.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
