namespace Quorate.Dashboard.Model;

/// <summary>Audited operations in the console's language.</summary>
internal static class AuditWords
{
    /// <summary>In Byzantine mode, any member can name any account, so the name includes the member that signed the entry.</summary>
    public static string ActorOf(AuditEntry entry) => entry.Member is { } member ? $"{member}::{entry.Account}" : entry.Account;

    /// <summary>The account behind a change. Other events have a rule, a client or a gateway in <c>Who</c>.</summary>
    public static string? Account(this EventView item) => item.Kind is "audit" or "annotation" or "glass" ? item.Who : null;

    public static string Of(string operationId, Text text) => Translate(operationId, text) ?? OperationWords.Of(operationId);

    public static string Past(string operationId, string result, Text text) => Translate(operationId, text) is { } words
        ? text.Translation("Operation", $"{OperationWords.EffectOf(operationId, result)}", words)!
        : OperationWords.Past(operationId, result);

    /// <summary>What an entry did to one object. A deletion within a transaction is worded as that deletion.</summary>
    public static string Past(AuditEntry entry, string resource, Text text)
    {
        if (entry.Deleted?.Contains(resource) == true)
        {
            return Past(OperationWords.DeletionOf(resource), "done", text);
        }

        var words = Past(entry.OperationId, entry.Result, text);
        var hasFailed = OperationWords.EffectOf(entry.OperationId, entry.Result) == AuditEffect.Tried;
        return hasFailed ? $"{words} ({ResultOf(entry.Result, text)})" : words;
    }

    /// <summary>The operation of an entry, and the deletions within it: <c>run transaction: delete key</c>.</summary>
    public static string ActionOf(AuditEntry entry, Text text)
    {
        var operation = Of(entry.OperationId, text);
        if (entry.Deleted is null)
        {
            return operation;
        }

        var deletions = entry.Deleted.Select(OperationWords.DeletionOf).Distinct().Select(each => Of(each, text));
        return $"{operation}: {string.Join(", ", deletions)}";
    }

    /// <summary>
    /// The paths that an entry is about. Those that it deleted come first, then its own, then the other parts.
    /// </summary>
    public static List<string> PathsOf(AuditEntry entry) =>
        [.. (entry.Deleted ?? []).Append(entry.Resource).Union(entry.Parts ?? []).Where(path => path.Length > 0)];

    public static string ResultOf(string result, Text text) =>
        text.Word("AuditResult", result).Replace('_', ' ');

    /// <summary>What was done to which object, without the error and the reason.</summary>
    public static string Sentence(this Text text, AuditedAction action)
    {
        if (Translate(action.Name, text) is null)
        {
            return Format.Name(action.ToEnglish());
        }

        var verb = Past(action.Name, action.Result, text);
        var target = action.Target;
        var label = target.IsInSystem ? text["Incident.ObjectIn", target.Label, target.System] : target.Label;
        return label is null ? verb : text.Translation("Operation", "OnObject", verb, label)!;
    }

    /// <summary>The sentence of an action with its error and its reason, for a list that has one line for each change.</summary>
    public static string Line(this Text text, AuditedAction action)
    {
        var error = action.Error is null ? null : text["Incident.Failed", action.Error];
        var reason = action.Reason is null ? null : text["Incident.Reason", action.Reason];
        return string.Join(" · ", new[] { text.Sentence(action), error, reason }.OfType<string>());
    }

    /// <summary>Operation ids have the word order of Chinese, so most are translated word by word. Null if a word has no translation.</summary>
    private static string? Translate(string operationId, Text text)
    {
        var words = OperationWords.Of(operationId).Split(' ');
        var translated = words.Select(word => text.Translation("Operation", word)).ToList();
        return text.Translation("Operation", string.Join('_', words)) ?? (translated.Contains(null) ? null : string.Concat(translated));
    }
}
