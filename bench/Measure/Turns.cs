namespace Quorate.Bench.Measure;

internal static class Turns
{
    /// <summary>Every item once in each round. The order rotates from round to round.</summary>
    public static IEnumerable<T> Of<T>(IReadOnlyList<T> items, int rounds) =>
        from round in Enumerable.Range(0, rounds) from turn in Enumerable.Range(0, items.Count) select items[(round + turn) % items.Count];
}
