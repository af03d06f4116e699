namespace Quorate.Dashboard.Components.Pages.Overview;

/// <summary>The overview arrives up to 4 times per second, usually for one or two panels. The others render once per second.</summary>
public partial class BoardPanel
{
    private (DateTimeOffset At, OverviewQuery Query, OverviewPanel Panel)? _rendered;

    protected override bool ShouldRender()
    {
        if (View is not { At: var at } || Panel is not { } panel)
        {
            _rendered = null;
            return true;
        }

        if (_rendered is { } before && at > before.At && at.ToUnixTimeSeconds() == before.At.ToUnixTimeSeconds()
            && Query == before.Query && HasSameFigures(panel, before.Panel))
        {
            return false;
        }

        _rendered = (at, Query, panel);
        return true;
    }

    /// <summary>
    /// Ignores the trend, which has one point for several seconds, and the links, which compare by reference.
    /// </summary>
    private static bool HasSameFigures(OverviewPanel panel, OverviewPanel other) =>
        panel.Rows.Select(WithoutLinks).SequenceEqual(other.Rows.Select(WithoutLinks))
        && panel.Unknown.SequenceEqual(other.Unknown)
        && panel with { Rows = other.Rows, Unknown = other.Unknown, Trend = other.Trend } == other;

    private static OverviewRow WithoutLinks(OverviewRow row) => row.Links is null ? row : row with { Links = null };
}
