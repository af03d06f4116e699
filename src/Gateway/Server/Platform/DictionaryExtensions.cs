namespace Quorate.Server.Platform;

internal static class DictionaryExtensions
{
    /// <summary>In a concurrent dictionary, an entry stays if another thread replaces its value meanwhile.</summary>
    public static void RemoveWhere<TKey, TValue>(
        this IDictionary<TKey, TValue> map, Func<KeyValuePair<TKey, TValue>, bool> isGone)
    {
        foreach (var entry in map.Where(isGone).ToList())
        {
            map.Remove(entry);
        }
    }
}
