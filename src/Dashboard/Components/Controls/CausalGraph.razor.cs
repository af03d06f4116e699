namespace Quorate.Dashboard.Components.Controls;

/// <summary>Who had seen what when they wrote a document.</summary>
public partial class CausalGraph(LiveState live)
{
    [Parameter, EditorRequired]
    public required CausalDrawing Drawing { get; set; }

    private LiveState Live => live;

    /// <summary>The drawing as sentences, for who cannot see it.</summary>
    private string Spoken => string.Join(' ', Drawing.Nodes.Select(node => $"{node.Region} {Words(node)}: {Clock(node)}."));

    private string HueOf(CausalNode node) => node.Region is { } region ? live.Store.Regions.Hue(region) : "";

    private string Words(CausalNode node) => node.Kind switch
    {
        CausalDrawing.Ancestor => Text["Causal.Ancestor"],
        CausalDrawing.Version when node.Winner => Text["Causal.Winner"],
        CausalDrawing.Version => Text[node.Deleted ? "Causal.Deletes" : "Causal.Writes"],
        _ => Text.Word("Settlement", node.Kind),
    };

    private static string Clock(CausalNode node) =>
        string.Join("  ", node.Clock.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => $"{pair.Key}:{Format.Id(pair.Value)}"));

    private static double Bend(CausalArrow arrow) => (arrow.Start.X + arrow.End.X) / 2;

    private static string F(double value) => ChartScale.Figure(value);
}
