namespace Quorate.Dashboard.Components.Pages.Conflicts;

/// <summary>Settles many conflicts the same way: first a dry run that shows each, then the same in earnest.</summary>
public partial class BulkResolve
{
    private const string TakePrefix = "take:";
    private const int DefaultMax = 100;
    private const int LargestMax = 1000;

    private string _how = ConflictStrategies.LastWriterWins;
    private long? _max = DefaultMax;
    private ResolveConflictsResponse? _plan;
    private string? _done;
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
        (int?)_max);

    /// <summary>Selects only the conflicts of the dry run, as they were then.</summary>
    private ResolveConflictsRequest Planned => Request with
    {
        ExpectedRevs = (_plan?.Items ?? []).Where(item => item.Rev is not null)
            .ToDictionary(item => item.Id, item => item.Rev!),
    };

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

    private string WordsForNoValue(ResolvedConflict row)
    {
        if (row.Truncated)
        {
            return Text["Key.Large"];
        }

        return Text[IsFork ? "Bulk.Forked" : "Resolve.Deleted"];
    }

    private void ChooseMax(long? max)
    {
        _max = max;
        _plan = null;
    }

    private async Task TryAsync()
    {
        (_working, _failure, _done) = (true, null, null);
        try
        {
            var request = Request;
            var plan = await Client.ResolveConflictsAsync(request, dryRun: true);

            // The user can change the choice while the dry run is in progress.
            _plan = request == Request ? plan : null;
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
        var planned = Able;
        var hasMore = _plan?.More == true;
        var resolved = (await Client.ResolveConflictsAsync(Planned, dryRun: false, reason)).Resolved;
        string?[] sentences =
        [
            Text["Bulk.Done", Format.Number(resolved), Format.Number(planned)],
            resolved < planned ? Text["Bulk.Skipped"] : null,
            hasMore ? Text["Bulk.MoreLeft"] : null,
        ];
        _done = string.Join(' ', sentences.OfType<string>());
        _plan = null;
    }
}
