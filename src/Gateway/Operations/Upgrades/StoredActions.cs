namespace Quorate.Gateway.Operations.Upgrades;

/// <summary>
/// Releases up to 0.3.0 stored an audited action only as the message <c>operation resource: result (reason)</c>.
/// </summary>
internal static class StoredActions
{
    /// <summary>Adds the code and the arguments to such an event. The operation and the result have no spaces.</summary>
    public static EventView WithArguments(EventView item)
    {
        if (item is not { Topic: AuditedAction.Topic, Code: null, Subject: { } resource }
            || item.Message.Split(' ', 2) is not [{ Length: > 0 } operation, var rest]
            || !rest.StartsWith($"{resource}: ", StringComparison.Ordinal))
        {
            return item;
        }

        var outcome = rest[(resource.Length + 2)..].Split(' ', 2);
        var reason = outcome is [_, ['(', .. var text, ')']] ? text : null;
        var coded = new AuditedAction(operation, resource, outcome[0], reason).ToEvent(item.At, item.Who);
        return item with { Code = coded.Code, Arguments = coded.Arguments };
    }
}
