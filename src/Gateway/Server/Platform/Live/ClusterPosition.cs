namespace Quorate.Server.Platform.Live;

/// <summary>A position in a cluster's history, written as <c>version@cluster</c>.</summary>
/// <param name="Cluster">A <see cref="ClusterTag.Number"/>; null if the position is a version alone.</param>
internal sealed record ClusterPosition(long Version, long? Cluster)
{
    private const char Separator = '@';

    /// <returns>Null if the text is not a position.</returns>
    public static ClusterPosition? Parse(string text)
    {
        var parts = text.Split(Separator, 2);
        if (NumberOf(parts[0]) is not { } version)
        {
            return null;
        }

        if (parts.Length == 1)
        {
            return new(version, Cluster: null);
        }

        return NumberOf(parts[1]) is { } cluster ? new(version, cluster) : null;
    }

    public override string ToString() => Cluster is null
        ? Version.ToString(CultureInfo.InvariantCulture)
        : string.Create(CultureInfo.InvariantCulture, $"{Version}{Separator}{Cluster}");

    private static long? NumberOf(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
