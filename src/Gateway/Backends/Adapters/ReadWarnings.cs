namespace Quorate.Gateway.Backends.Adapters;

/// <summary>The sentences in which a read names what it could not reach.</summary>
internal static class ReadWarnings
{
    private const int MaxListed = 20;

    /// <returns>Null if there is no sentence.</returns>
    public static string? Join(params IEnumerable<string?> sentences)
    {
        var text = string.Join(' ', sentences.OfType<string>().Distinct());
        return text.Length == 0 ? null : text;
    }

    public static string? OpenTransactions(Dictionary<int, long> offsets) =>
        At("An open transaction hides the records from", offsets);

    /// <returns>A sentence that ends with positions; null if there are none.</returns>
    public static string? At(string beginning, Dictionary<int, long> offsets)
    {
        var listed =
            string.Join(", ", offsets.OrderBy(each => each.Key).Take(MaxListed).Select(each => $"{each.Key}:{each.Value}"));
        var rest = offsets.Count > MaxListed ? $" and in {offsets.Count - MaxListed} more partitions" : "";
        return offsets.Count == 0 ? null : $"{beginning} {listed}{rest}.";
    }
}
