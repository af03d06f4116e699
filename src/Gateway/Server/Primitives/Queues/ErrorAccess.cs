using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Queues;

/// <summary>
/// The errors of a queue's messages are payloads, because an exception can quote any of the application's data. The id
/// of a group is one too, because it confirms a guess.
/// </summary>
internal sealed class ErrorAccess(HttpContext context, string queue)
{
    private readonly PayloadAccess _payloads = PayloadAccess.OfOwn(context, queue);

    /// <exception cref="RefusedRequestException">The caller may not read the errors.</exception>
    public string RequireGroup(string group)
    {
        if (_payloads.IsHidden)
        {
            throw new RefusedRequestException(
                AccessProblems.Forbidden(AccessAreas.Payloads, AccessLevels.Read, $"{SystemView.Own}/{queue}"));
        }

        return DeadLetterGroups.RequireId(group);
    }

    public QueueMessageView Show(QueueMessageView message) =>
        message.Error is null || Read() ? message : message with { Error = PayloadPolicies.Placeholder };

    public DeadLetterErrors Show(DeadLetterErrors errors)
    {
        if (errors.Groups.Count == 0 || Read())
        {
            return errors;
        }

        var groups = errors.Groups.Select(
            (group, rank) => group with { Id = $"{rank:x16}", Error = PayloadPolicies.Placeholder, Pattern = null });
        return errors with { Groups = [.. groups], PayloadsHidden = true };
    }

    private bool Read()
    {
        if (_payloads.IsHidden)
        {
            return false;
        }

        _payloads.NoteRead($"queues/{Uri.EscapeDataString(queue)}");
        return true;
    }
}
