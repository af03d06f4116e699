namespace Quorate.Dashboard.Components.Controls;

/// <summary>Who led when: a lane per node, a bar per term, and where nobody led.</summary>
public partial class TermChart
{
    private const int GapHeight = 24;
    private const int LaneHeight = 34;
    private const int Inset = 6;

    /// <summary>Per cent of the width from which a bar carries its number.</summary>
    private const double NumberWidth = 7;

    [Parameter, EditorRequired]
    public required TermTimeline Timeline { get; set; }

    /// <summary>Number of the selected term.</summary>
    [Parameter]
    public long? Selected { get; set; }

    [Parameter]
    public EventCallback<long> OnSelect { get; set; }

    private int Height => GapHeight + (LaneHeight * Timeline.Lanes.Count);

    private string Summary => Text["Leaders.ChartSummary", Timeline.Lanes.Sum(lane => lane.Bars.Count), Timeline.Gaps.Count];

    private static int Top(int lane) => GapHeight + (LaneHeight * lane);

    private string GapWords(LeaderGap gap) => gap.EndedBy is { } term
        ? Text["Leaders.GapEnded", Text.Milliseconds(gap.Duration.TotalMilliseconds), term.Leader, Format.Number(term.Term)]
        : Text["Leaders.GapLasts", Text.Milliseconds(gap.Duration.TotalMilliseconds)];

    private string Words(LeaderTerm term) => Text["Leaders.BarWords", Format.Number(term.Term), term.Leader, Clock.Second(term.From), LeaderWords.Cause(term, Text)];

    private static string Percent(double value) => $"{ChartScale.Figure(value)}%";
}
