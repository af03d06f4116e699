using Quorate.Common.Messages;

namespace Quorate.Common.Actions;

/// <summary>An audited action, as the arguments of its event carry it.</summary>
/// <param name="Operation">The operation's id in the OpenAPI document.</param>
/// <param name="Resource">The request path, relative to <c>/api/v1/</c>.</param>
/// <param name="Result">An error code, or the name of a successful outcome.</param>
internal sealed record AuditedAction(string Operation, string Resource, string Result, string? Reason)
{
    public const string Topic = "system.audit.act";

    private const string Code = "audit.action";

    public ActionTarget Target => ActionTarget.Of(Resource);

    /// <summary>Null if the action succeeded.</summary>
    public string? Error => OperationWords.IsError(Result) ? Result : null;

    /// <summary>False also for a request that only waited, requested approval or changed nothing.</summary>
    public bool TookEffect => OperationWords.EffectOf(Operation, Result) == AuditEffect.Done;

    /// <summary>The operation, or the action on an attached system that it executed.</summary>
    public string Name => Target.SystemAction ?? Operation;

    /// <summary>What was done, without the object: <c>retried jobs</c>.</summary>
    public string Verb => OperationWords.Past(Plain(Name), Result);

    /// <returns>Null if the event is not an audited action.</returns>
    public static AuditedAction? Of(EventView item) =>
        item is { Code: Code, Subject: { } resource, Arguments: { } arguments }
        && arguments.TryGetValue("operation", out var operation) && arguments.TryGetValue("result", out var result)
            ? new(operation, resource, result, arguments.GetValueOrDefault("reason"))
            : null;

    /// <summary>The message keeps the form of earlier releases, because scripts search it.</summary>
    public EventView ToEvent(DateTimeOffset at, string? actor)
    {
        var message = $"{Operation} {Resource}: {Result}{(Reason is null ? "" : $" ({Reason})")}";
        return new(0, at, Topic, ProblemSeverities.Info, Resource, message, actor)
        {
            Code = Code,
            Arguments = CodedMessage.Of(Code, ("operation", Operation), ("result", Result), ("reason", Reason)).Arguments,
        };
    }

    /// <summary>For example <c>Retried jobs: bull:mail in cache</c>.</summary>
    /// <param name="count">What the action changed: <c>Retried 221 jobs</c>.</param>
    /// <param name="unit">A plural noun.</param>
    public string ToEnglish(long? count = null, string? unit = null)
    {
        var verb = Capitalized(Verb);
        if (count is not null && unit is not null)
        {
            var noun = count != 1 ? unit : unit.Replace("ies", "ys", StringComparison.Ordinal)[..^1];
            var amount = FormattableString.Invariant($"{count:N0} {noun}");
            verb = verb.EndsWith(unit, StringComparison.Ordinal) ? verb[..^unit.Length] + amount : $"{verb} ({amount})";
        }

        return Target switch
        {
            { Label: null } => verb,
            { IsInSystem: true } target => $"{verb}: {target.Label} in {target.System}",
            var target => $"{verb}: {target.Label}",
        };
    }

    private static string Capitalized(string words) => char.ToUpperInvariant(words[0]) + words[1..];

    /// <summary>Replaces the ids that are not plain English.</summary>
    private static string Plain(string name) => name switch
    {
        ['p', 'u', 't', .. var thing] => $"save{thing.Replace("Saved", "", StringComparison.Ordinal)}",
        "actOnSystem" => "changeSystem",
        "decideBrake" => "decideOnHeldDeletions",
        "misbehave" => "injectFault",
        "silence" => "silenceAlerts",
        _ => ActionInfo.Of(name).Declared.Verb ?? name,
    };
}
