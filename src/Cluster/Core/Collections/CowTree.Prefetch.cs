namespace Quorate.Core.Collections;

public sealed partial class CowTree<TKey, TValue>
{
    /// <summary>Descends for up to <see cref="Group.Size"/> keys level by level, so that the cache misses of a level overlap.</summary>
    /// <param name="values">Receives the value of each key's <see cref="Floor"/>, or the default if that is in another leaf.</param>
    /// <returns>A number without meaning. The caller must use it, or the compiler removes the reads.</returns>
    internal int PrefetchFloors(ReadOnlySpan<TKey> keys, Span<TValue?> values)
    {
        var (group, sum) = (default(Group<Node>), 0);
        var nodes = group[..keys.Length];
        nodes.Fill(_root);
        while (nodes is [{ IsLeaf: false }, ..])
        {
            for (var i = 0; i < nodes.Length; i++)
            {
                nodes[i] = nodes[i].Children![Math.Max(FloorIn(nodes[i], keys[i]), 0)];
            }

            foreach (var node in nodes)
            {
                sum += node.Heads?.Prefetch() ?? 0;
            }
        }

        Span<int> slots = stackalloc int[keys.Length];
        for (var i = 0; i < nodes.Length; i++)
        {
            slots[i] = FloorIn(nodes[i], keys[i]);
        }

        for (var i = 0; i < nodes.Length; i++)
        {
            values[i] = slots[i] >= 0 ? nodes[i].Values![slots[i]] : default;
            sum += slots[i] >= 0 && nodes[i].Keys[slots[i]] is null ? 1 : 0;
        }

        return sum;
    }
}
