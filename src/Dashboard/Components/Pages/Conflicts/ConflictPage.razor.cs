namespace Quorate.Dashboard.Components.Pages.Conflicts;

/// <summary>One conflict: what stands against what, how it came about, and how to settle it.</summary>
public partial class ConflictPage
{
    private ConflictView? _conflict;
    private ConflictMerge? _merge;
    private string? _read;
    private long _stamp;
    private bool _missing;
    private string? _answer;
    private (string?, string?, int?) _answeredVersion;
    private string? _failure;

    [SupplyParameterFromQuery(Name = "conflict")]
    private string? Id { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Lag, ConsoleTopics.Conflicts];

    /// <summary>The result of a resolution or an undo holds only until this changes.</summary>
    private (string?, string?, int?) Version =>
        (_conflict?.Status, _conflict?.Current?.Rev, _conflict?.Settlements.Count);

    protected override async Task OnParametersSetAsync()
    {
        if (Id is not null && RendererInfo.IsInteractive && _read != Id)
        {
            (_read, _conflict, _merge, _answer) = (Id, null, null, null);
            await ReadAsync();
        }
    }

    protected override async Task OnLiveAsync(LiveBatch batch)
    {
        var stamp = Store.Regions.Stamp(Store.Region);
        if (Id is not null && (batch.Topics.Contains(ConsoleTopics.Conflicts) || stamp != _stamp))
        {
            _stamp = stamp;
            await ReadAsync();
        }
    }

    /// <summary>What is being merged stays as it is; saving it is refused if the document has changed since.</summary>
    private async Task ReadAsync()
    {
        var read = _read;
        try
        {
            var conflict = await Client.GetConflictAsync(Id!);
            if (read == _read)
            {
                (_conflict, _missing, _failure) = (conflict, false, null);
            }
        }
        catch (QuorateException exception) when (exception.Problem.Status == 404)
        {
            (_conflict, _missing) = (null, true);
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            _failure = Failures.Describe(exception, Text);
        }
    }

    private static string ClockOf(ConflictVersionView version) =>
        string.Join(' ', version.Clock.Select(pair => $"{pair.Key}:{Format.Id(pair.Value)}"));

    private void StartMerge() => _merge = ConflictMerge.Of(_conflict!);

    private async Task DoneAsync(string status)
    {
        (_merge, _answer) = (null, status == ConflictStatuses.Undone ? "undone" : "resolved");
        await ReadAsync();
        _answeredVersion = Version;
    }

    /// <summary>A settlement with neither a version nor a value has forked the document.</summary>
    private string What(SettlementView settlement) =>
        settlement.Chosen is { } chosen ? Text["Conflict.Took", chosen]
        : settlement.Value is null && settlement.Kind == SettlementKinds.Resolved ? Text["Conflict.Forked"]
        : Text["Conflict.OtherValue"];

    private string Story(ConflictView conflict)
    {
        var writers = string.Join(Text["Quorum.Comma"], conflict.Regions);
        var met = Text["Conflict.Story.Met", writers, conflict.Key];
        var then = conflict.Status switch
        {
            ConflictStatuses.Open when conflict.Strategy == ConflictStrategies.Manual => Text["Conflict.Story.Manual", conflict.Winner ?? Format.Unknown],
            ConflictStatuses.Open => Text["Conflict.Story.Open"],
            ConflictStatuses.Automatic when conflict.Winner is null => Text["Conflict.Story.Fork"],
            ConflictStatuses.Automatic => Text["Conflict.Story.Latest", conflict.Winner!],
            ConflictStatuses.Overwritten => Text["Conflict.Story.Overwritten"],
            ConflictStatuses.Undone => Text["Conflict.Story.Undone"],
            _ => conflict.Winner is { } winner ? Text["Conflict.Story.Resolved", winner] : Text["Conflict.Story.Other"],
        };
        return $"{met} {then}";
    }
}
