namespace Quorate.Server.Platform.Safeguards;

/// <summary>Names what the body of an action selects, for the audit log.</summary>
internal static class ActionAudit
{
    public static IEnumerable<string> PartsOf(string system, ActionInfo action, string target, SystemActionRequest request)
    {
        var selection = SelectionOf(action, request);
        return action.About switch
        {
            ActionObject.Queue when action.Reads("to") => [Routes.OfSystem(system, "messages", request.To!) + selection],
            ActionObject.ConsumerGroup when action.Reads("topic") =>
                [Routes.OfSystem(system, "topics", request.Topic!) + selection],
            ActionObject.Topic when selection != "" => [Routes.OfSystem(system, "topics", target) + selection],
            ActionObject.PendingEntries =>
                PendingOf(Routes.OfSystem(system, "streams", target, "groups", request.Group!, "pending"), selection, request),
            ActionObject.Key when request.Key is not null || selection != "" =>
                [Routes.OfSystem(system, "keys", request.Key ?? target) + selection],
            ActionObject.JobQueue when request.Jobs is { } jobs => jobs.Select(id => Routes.OfSystem(system, "jobs", target, id)),
            ActionObject.JobQueue when selection != "" => [Routes.OfSystem(system, "jobs", target) + selection],
            _ => [],
        };
    }

    private static IEnumerable<string> PendingOf(string path, string selection, SystemActionRequest request) =>
        [path + selection, .. (request.Ids ?? []).Select(id => $"{path}/{Routes.Segment(id)}")];

    /// <summary>The audited members of the request as a query string.</summary>
    private static string SelectionOf(ActionInfo action, SystemActionRequest request)
    {
        var given = ActionMember.All.Where(member => action.Audited.Contains(member.Name) && member.ValueIn(request) is not null);
        return QueryString.Create(given.Select(member => KeyValuePair.Create(member.Name, TextOf(member, request))))
            .ToUriComponent();
    }

    /// <summary>The audit log must not contain payloads. The id of an error group is only a digest.</summary>
    private static string? TextOf(ActionMember member, SystemActionRequest request) => member.ValueIn(request) switch
    {
        _ when member.Content != MemberContent.Setting && member.Name != "errorGroup" => PayloadPolicies.Placeholder,
        string text => text,
        DateTimeOffset time => $"{time.UtcDateTime:s}Z",

        // The value of a setting can be a secret.
        IReadOnlyDictionary<string, string> named => string.Join(',', named.Keys),
        IReadOnlyList<string> names => string.Join(',', names),
        var value => JsonSerializer.Serialize(value, ContractJson.Options),
    };
}
