namespace Quorate.Dashboard.Components.Pages.Nodes;

/// <summary>Compares the state of the nodes when asked to.</summary>
public partial class ConsistencySection
{
    /// <summary>Characters of a hash that are shown; the whole is in the tooltip and on the clipboard.</summary>
    private const int ShortHash = 16;

    private ConsistencyReport? _report;
    private DateTimeOffset _checkedAt;
    private string? _failure;
    private bool _working;

    private static Severity SeverityOf(ConsistencyReport report) => report.Consistent switch
    {
        false => Severity.Critical,
        true when report.Nodes.All(node => node.Hash is not null) => Severity.Healthy,
        true => Severity.Warning,
        null => Severity.Unknown,
    };

    private string Verdict(ConsistencyReport report) => report.Consistent switch
    {
        false => Text["Consistency.Differ"],
        true when report.Nodes.All(node => node.Hash is not null) => Text["Consistency.Equal"],
        true => Text["Consistency.SomeEqual", report.Nodes.Count(node => node.Hash is not null), report.Nodes.Count],
        null => Text["Consistency.TooFew"],
    };

    private async Task CheckAsync()
    {
        (_working, _failure) = (true, null);
        try
        {
            _report = await Client.CheckConsistencyAsync();
            _checkedAt = Clock.Now;
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            (_report, _failure) = (null, Failures.Describe(exception, Text));
        }
        finally
        {
            _working = false;
        }
    }
}
