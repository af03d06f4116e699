namespace Quorate.Dashboard.Components.Pages;

/// <summary>Who led when, why that changed, how long nobody did, and what each node believes now.</summary>
public partial class LeadersSection(ShownRegion shown)
{
    [Parameter, EditorRequired]
    public required TimeRange Range { get; set; }

    /// <summary>The term whose panel is open.</summary>
    [Parameter, EditorRequired]
    public long? Term { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Leaders, Topics.Topology];

    private TermTimeline Timeline => TermTimeline.Of(
        Store.Terms, Store.Topology?.Nodes.Select(node => node.Id) ?? [], Store.LeaderlessSince, Clock.Now, Range.Length);

    /// <summary>Answers at a glance when the leader changed last, why, and how long there was none.</summary>
    private string SummaryWords
    {
        get
        {
            if (Store.Terms.IsEmpty)
            {
                return "";
            }

            var last = Store.Terms[0];
            var words = Text["Leaders.LastChange", Clock.Second(last.From), last.Leader, LeaderWords.Cause(last, Text)];
            return last.LeaderlessMs is { } gap ? Text["Leaders.LastGap", words, Text.Milliseconds(gap)] : words;
        }
    }

    private long DurationMs(LeaderTerm term) => (long)TermTimeline.Led(term, Clock.Now).TotalMilliseconds;

    private void Select(long term) => Navigation.NavigateTo(shown.Locate(Navigation.With(("term", term == Term ? null : Format.Id(term))), Scope.Id));
}
