namespace Quorate.Server.Platform.Api.Binding;

/// <summary>What one region has of a list of all regions.</summary>
/// <param name="Cursors">Where each item stands.</param>
/// <param name="IsDown">Whether the last position comes first.</param>
internal sealed record RegionPart<T>(Page<T> Page, IReadOnlyList<string> Cursors, bool IsDown);

internal static class RegionPart
{
    /// <summary>A gateway that asks for a part says so with this header.</summary>
    public const string Header = "Quorate-Part";

    /// <summary>Items of a part, which has every page up to the one that is asked for.</summary>
    public const int MaxLimit = 1_000_000;

    /// <summary>
    /// A part includes the items that <c>offset</c> skips. With its cursors, it must fit a forwarded response.
    /// </summary>
    public const long MaxBytes = 3 * PageBudget.MaxBytes;
}
