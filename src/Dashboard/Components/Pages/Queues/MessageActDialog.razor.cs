using System.Globalization;

namespace Quorate.Dashboard.Components.Pages.Queues;

/// <summary>Asks how many messages to redrive, requeue or purge, and does it.</summary>
public partial class MessageActDialog(CurrentUser user)
{
    /// <summary>What one request can move or, when a number is given, purge.</summary>
    private const int MaxOfOneRequest = 100_000;

    private string _max = "";
    private bool _valid = true;
    private long _affected;
    private CountedMessages? _counted;

    [Parameter, EditorRequired]
    public required string Name { get; set; }

    /// <summary>One of <see cref="MessageStates"/>.</summary>
    [Parameter, EditorRequired]
    public required string State { get; set; }

    [Parameter, EditorRequired]
    public required MessageAct Act { get; set; }

    /// <summary>One message only; null asks how many.</summary>
    [Parameter]
    public long? Id { get; set; }

    /// <summary>Limits a redrive to one group of errors.</summary>
    [Parameter]
    public (string Group, string Title)? Errors { get; set; }

    /// <summary>Messages in that state.</summary>
    [Parameter, EditorRequired]
    public long Count { get; set; }

    [Parameter, EditorRequired]
    public EventCallback OnDone { get; set; }

    /// <summary>Attributes of the button.</summary>
    [Parameter(CaptureUnmatchedValues = true)]
    public Dictionary<string, object>? Attributes { get; set; }

    private long Most => _counted?.Count ?? Count;

    private int? Max => _valid && _max.Length > 0 ? int.Parse(_max, CultureInfo.InvariantCulture) : null;

    private string Amount => Id is { } id ? Format.Id(id) : Format.Number(Max is { } max ? Math.Min(max, Most) : Most);

    private IReadOnlyList<long>? Ids => Id is { } id ? [id] : null;

    private object Request => Act switch
    {
        MessageAct.Redrive => new RedriveRequest(Ids, Max) { AsOf = _counted?.AsOf, ErrorGroup = Errors?.Group },
        MessageAct.Requeue => new RequeueRequest(State, Ids, Max) { AsOf = _counted?.AsOf },
        _ => new PurgeRequest(State, Max) { AsOf = _counted?.AsOf },
    };

    private void SetMax(string? value)
    {
        _max = value?.Trim() ?? "";
        _valid = _max.Length == 0 || (int.TryParse(_max, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number is >= 1 and <= MaxOfOneRequest);
    }

    private async Task<CountedMessages> CountAsync()
    {
        if (Act == MessageAct.Purge)
        {
            // An approval is for one request, so the dialog takes that request up again.
            var requested = await RequestedPurgeAsync();
            var purge = await Client.PreviewPurgeAsync(Name, new(State) { AsOf = requested?.AsOf });
            if (requested?.Max is { } max)
            {
                SetMax(Format.Id(max));
            }

            return new CountedMessages(purge.Purged, requested?.AsOf ?? purge.AsOf) { IsEarlier = requested is not null };
        }

        var move = Act == MessageAct.Redrive
            ? await Client.PreviewRedriveAsync(Name, new(Ids) { ErrorGroup = Errors?.Group })
            : await Client.PreviewRequeueAsync(Name, new(State, Ids));
        return new CountedMessages(move.Moved, move.AsOf);
    }

    /// <summary>The user's purge of these messages that awaits approval, or is approved; null if there is none.</summary>
    private async Task<PurgeRequest?> RequestedPurgeAsync()
    {
        if (user.Identity?.Account is not { } account)
        {
            return null;
        }

        var approvals = await Client.ListApprovalsAsync();
        return approvals.Items
            .Where(approval => approval.Account == account)
            .Select(PlannedChanges.PurgeOf)
            .LastOrDefault(
                purge => purge?.Queue == Name && purge.Request.State == State && purge.Request.AsOf is not null)
            ?.Request;
    }

    private async Task DoAsync(string? reason) => _affected = Request switch
    {
        RedriveRequest redrive => (await Client.RedriveQueueAsync(Name, redrive, reason)).Moved,
        RequeueRequest requeue => (await Client.RequeueAsync(Name, requeue, reason)).Moved,
        var purge => (await Client.PurgeQueueAsync(Name, (PurgeRequest)purge, reason)).Purged,
    };
}
