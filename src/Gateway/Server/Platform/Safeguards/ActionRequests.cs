using System.Buffers.Text;

namespace Quorate.Server.Platform.Safeguards;

/// <summary>Validates the body of an action: its members against the declaration, and then their values.</summary>
internal static class ActionRequests
{
    public const int MaxCount = 1000;

    /// <summary>100 years.</summary>
    private const long MaxTtlMs = 36_525 * 86_400_000L;

    /// <exception cref="InvalidArgumentException">A member is missing, is not valid, or does not apply to the action.</exception>
    public static void Validate(ActionInfo action, string target, SystemActionRequest request)
    {
        RequireMembers(action, ActionMember.GivenIn(request).ConvertAll(member => member.Name));
        Require(request.Count is null or (>= 1 and <= MaxCount), "count", $"must be 1 to {MaxCount}");
        Require(request.Ids is null or { Count: >= 1 and <= MaxCount }, "ids", $"must have 1 to {MaxCount} entry ids");
        Require(request.Ids is null || request.Count is null, "count", "does not apply with 'ids'");
        Require(request.NewGroup != true || request.To != ResetTargets.Previous, "newGroup", "does not apply to an undo");
        ValidateNames(action, target, request);
        ValidateKey(request);
        ValidateFilter(request.Filter);
        TopicRequests.Validate(action, request);
        JobRequests.Validate(action, request);
    }

    public static void Require(bool holds, string field, string otherwise)
    {
        if (!holds)
        {
            throw new InvalidArgumentException(field, $"'{field}' {otherwise}.");
        }
    }

    private static void RequireMembers(ActionInfo action, List<string> given)
    {
        var unused = given.Except(action.Members).FirstOrDefault();
        Require(unused is null, unused!, $"does not apply to the action {action.Name}");
        var missing = action.Required.Except(given).FirstOrDefault();
        Require(missing is null, missing!, "is required");
        if (action.Alternatives is [var first, .. var others])
        {
            Require(given.Intersect(action.Alternatives).Any(), first, $"or '{string.Join("' or '", others)}' is required");
        }
    }

    private static void ValidateNames(ActionInfo action, string target, SystemActionRequest request)
    {
        if (action.Reads("topic"))
        {
            Names.Require("topic", request.Topic);
        }

        // The planners check the escaped names of keys and consumers, which can be longer.
        if (action.Reads("to") && action.About is not (ActionObject.Key or ActionObject.PendingEntries))
        {
            Names.Require("to", request.To);
        }

        if (action.Declared.MovesTo == ContentDestination.Queue)
        {
            Require(request.To != target, "to", "must differ from the source of the messages");
        }
    }

    private static void ValidateFilter(IReadOnlyDictionary<string, string>? filter)
    {
        Require(filter is not { Count: 0 }, "filter", "must not be empty");
        foreach (var (name, value) in filter?.AsEnumerable() ?? [])
        {
            Require(
                name is "key" or "header" or "field" or "text", "filter", "accepts only key, header, field and text");
            Require(
                value is { Length: > 0 and <= Names.MaxBytes },
                $"filter.{name}", $"must have 1 to {Names.MaxBytes} characters");
        }
    }

    private static void ValidateKey(SystemActionRequest request)
    {
        var types = SystemKeyTypes.All;
        Require(request.KeyType is null || types.Contains(request.KeyType), "keyType", $"must be one of {string.Join(", ", types)}");
        Require(request.Version is not "", "version", "must not be empty");
        Require(request.TtlMs is null || request.Remove != true, "ttlMs", "does not apply with 'remove'");
        Require(request.TtlMs is null or (>= 1 and <= MaxTtlMs), "ttlMs", "must be between 1 and 100 years in milliseconds");
        Require(request.Encoding is null or RecordEncodings.Text or RecordEncodings.Base64, "encoding", "must be text or base64");
        Require(request.Encoding is null || request.Value is not null, "encoding", "applies only to 'value'");
        Require(request.Encoding != RecordEncodings.Base64 || Base64.IsValid(request.Value), "value", "must be base64");
    }
}
