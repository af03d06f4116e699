using System.Text.RegularExpressions;

namespace Quorate.Dashboard.Components.Layout;

/// <summary>On every page: which environment, whether to worry, whether what is shown is live.</summary>
public partial class TopBar(Clock clock, ShownRegion region, OtherRegions others)
{
    private const string NoColor = "gray";

    /// <summary>What is open, from the root on.</summary>
    [Parameter, EditorRequired]
    public required string Address { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Topology, Topics.Lag, Topics.Problems, Topics.Systems];

    /// <summary>The time picker links to the current second.</summary>
    protected override object? RenderKey =>
        (Sentence, others.ProblemsVersion, IsStale, Store.Topology?.Environment, clock.Now.ToUnixTimeSeconds());

    private QuorumSentence Sentence =>
        (region.IsOpen ? QuorumSentence.Of(Store.Topology, Store.Regions, Text) : QuorumSentence.Of(Store.Topology, Text, clock))
            .With(others.Problems, Text).WithOtherRegions(Store.Regions, region.Id, Text).WithSystems(Systems, others.Problems, Text)
            .WhileLoading(others.All.Select(each => each.Live.Store).Append(Store).Any(store => store.Topology?.Loading is not null), Text);

    private IEnumerable<SystemView> Systems => Store.Systems.Concat(others.All.Skip(1).SelectMany(each => each.Live.Store.Systems));

    private bool IsStale => Live.Freshness(Topics.Topology).Kind == FreshnessKind.Stale;

    private string OtherLanguage => Text.Language == Text.English ? Text.Chinese : Text.English;

    /// <summary>The colour comes from configuration and goes into a style: only a name or a hexadecimal value passes.</summary>
    private string Color =>
        Store.Topology?.Environment.Color is { } color && ColorPattern().IsMatch(color) ? color : NoColor;

    [GeneratedRegex("^(#[0-9a-fA-F]{3,8}|[a-zA-Z]{3,24})$")]
    private static partial Regex ColorPattern();
}
