namespace Quorate.Dashboard.Components.Pages.Leaders;

/// <summary>Who led when, why that changed, and how long there was no leader.</summary>
public partial class LeadersSection(ShownRegion shown)
{
    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Leaders, Topics.Topology];

    private TimeRange Range => TimeRange.Parse(ObjectAddresses.Parameter(Navigation.Uri, "range"));

    private LeaderTerm? Chosen =>
        Store.Terms.FirstOrDefault(term => Format.Id(term.Term) == ObjectAddresses.Parameter(Navigation.Uri, "term"));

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

    private void Select(long term) => Navigation.NavigateTo(
        shown.Locate(Navigation.With(("term", term == Chosen?.Term ? null : Format.Id(term))), Scope.Id));
}
