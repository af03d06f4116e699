namespace Quorate.Contracts;

/// <summary>Gives a record's list the equality of its items, so that the record equals its copy from JSON.</summary>
internal static class ValueList
{
    public static IReadOnlyList<T>? Of<T>(IReadOnlyList<T>? items) => items is null ? null : new Items<T>(items);

    private sealed class Items<T>(IEnumerable<T> items) : List<T>(items)
    {
        public override bool Equals(object? obj) => obj is Items<T> other && this.SequenceEqual(other);

        public override int GetHashCode() => Count;
    }
}

/// <summary>As <see cref="ValueList"/>, for a dictionary.</summary>
internal static class ValueMap
{
    public static IReadOnlyDictionary<string, string>? Of(IReadOnlyDictionary<string, string>? entries) =>
        entries is null ? null : new Entries(entries);

    private sealed class Entries(IEnumerable<KeyValuePair<string, string>> entries) : Dictionary<string, string>(entries)
    {
        public override bool Equals(object? obj) => obj is Entries other && Count == other.Count && this.All(other.Contains);

        public override int GetHashCode() => Count;
    }
}
