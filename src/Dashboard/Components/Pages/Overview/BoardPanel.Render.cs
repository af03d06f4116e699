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

    /// <summary>Ignores the trend, which has one point for several seconds, and what the panel omits of a row.</summary>
    private static bool HasSameFigures(OverviewPanel panel, OverviewPanel other) =>
        panel.Listed.Select(Shown).SequenceEqual(other.Listed.Select(Shown))
        && panel.Unknown.SequenceEqual(other.Unknown)
        && WithoutLists(panel) == WithoutLists(other);

    private static (string, string, string, double?, string?) Shown(SystemRow row) =>
        (row.Id, row.State, row.Severity, RowFigures.SizeOf(row), (row as SystemLeader)?.Leader);

    private static OverviewPanel WithoutLists(OverviewPanel panel) =>
        panel.WithoutRows() with { Unknown = [], Trend = null };
}
