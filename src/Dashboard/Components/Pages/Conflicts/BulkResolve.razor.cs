using System.Globalization;

namespace Quorate.Dashboard.Components.Pages;

/// <summary>Settles many conflicts the same way: first a dry run that shows each, then the same in earnest.</summary>
public partial class BulkResolve
{
    private const string TakePrefix = "take:";
    private const int DefaultMax = 100;
    private const int LargestMax = 1000;

    private string _how = ConflictStrategies.LastWriterWins;
    private int _max = DefaultMax;
    private ResolveConflictsResponse? _plan;
    private ResolveConflictsResponse? _done;
    private ConflictFilter? _planOf;
    private bool _working;
    private string? _failure;

    /// <summary>Which conflicts; its strategy and writer do not count here.</summary>
    [Parameter, EditorRequired]
    public required ConflictFilter Filter { get; set; }

    [Parameter, EditorRequired]
    public required RegionsView Regions { get; set; }

    private bool IsFork => _how == ConflictStrategies.Fork;

    /// <summary>Conflicts that the dry run would have settled.</summary>
    private int Able => _plan?.Items.Count(item => item.Error is null) ?? 0;

    private IEnumerable<string> Ways => [ConflictStrategies.LastWriterWins, ConflictStrategies.Fork, .. Regions.Regions.Select(region => TakePrefix + region.Id)];

    private ResolveConflictsRequest Request => new(
        Empty(Filter.Collection), Empty(Filter.Prefix), Empty(Filter.Status),
        _how.StartsWith(TakePrefix, StringComparison.Ordinal) ? null : _how,
        _how.StartsWith(TakePrefix, StringComparison.Ordinal) ? _how[TakePrefix.Length..] : null,
        _max);

    protected override void OnParametersSet()
    {
        if (Filter != _planOf)
        {
            (_planOf, _plan) = (Filter, null);
        }
    }

    private static string? Empty(string? value) => string.IsNullOrEmpty(value) ? null : value;

    private string Words(string? how) =>
        how == ConflictStrategies.LastWriterWins ? Text["Resolve.Latest"]
        : how == ConflictStrategies.Fork ? Text["Resolve.Fork"]
        : Text["Resolve.Take", how?[TakePrefix.Length..]];

    private void Choose(string how) => (_how, _plan) = (how, null);

    private void ChooseMax(string? max)
    {
        _max = int.TryParse(max, CultureInfo.InvariantCulture, out var number) ? Math.Clamp(number, 1, LargestMax) : DefaultMax;
        _plan = null;
    }

    private async Task TryAsync()
    {
        (_working, _failure, _done) = (true, null, null);
        try
        {
            _plan = await Client.ResolveConflictsAsync(Request, dryRun: true);
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            _failure = Failures.Describe(exception, Text);
        }
        finally
        {
            _working = false;
        }
    }

    private async Task ResolveAsync(string? reason)
    {
        _done = await Client.ResolveConflictsAsync(Request, dryRun: false, reason);
        _plan = null;
    }
}
