namespace Quorate.Common.Actions;

/// <summary>Turns the id of an operation into English words.</summary>
internal static class OperationWords
{
    /// <summary>The result of an action on jobs that failed after its request had succeeded.</summary>
    public const string Failed = "operation_failed";

    /// <summary>The result of a successful request that found nothing to change.</summary>
    public const string Unchanged = "unchanged";

    /// <summary>The result of a request that began to wait, unless its primitive has a word for that.</summary>
    public const string Waited = "waited";

    private static readonly HashSet<string?> Errors =
        [Failed, .. typeof(ErrorCodes).GetFields().Select(code => code.GetRawConstantValue() as string)];

    public static bool IsError(string result) => Errors.Contains(result);

    /// <summary><c>deleteKey</c> and <c>delete-key</c> become <c>delete key</c>.</summary>
    public static string Of(string operationId) => string.Concat(
        operationId.Replace('-', ' ').Select(letter => char.IsUpper(letter) ? $" {char.ToLowerInvariant(letter)}" : $"{letter}"))
        .TrimStart();

    /// <summary>A result as the console shows it in English.</summary>
    public static string OfResult(string result) => result switch
    {
        ErrorCodes.Forbidden => "denied",
        ErrorCodes.Unauthorized => "not authenticated",
        "messages_awaited" => "waited for messages",
        _ => result.Replace('_', ' '),
    };

    /// <summary>What became of a request, according to the result in its audit entry.</summary>
    public static AuditEffect EffectOf(string operationId, string result) => result switch
    {
        // A candidate that waits is campaigning.
        Waited when operationId == "campaign" => AuditEffect.Done,
        Waited or "lock_queued" or "messages_awaited" => AuditEffect.Waited,
        "approval_waits" => AuditEffect.Requested,
        "approval_used" => AuditEffect.Authorized,
        Unchanged or "no_task" or "aborted" => AuditEffect.Tried,

        // A vote is cast whatever becomes of its motion. Any other write needs its motion to pass.
        _ when operationId.EndsWith("Motion", StringComparison.Ordinal) && !IsError(result) => AuditEffect.Done,
        "motion_pending" => AuditEffect.Requested,
        "motion_rejected" or "motion_expired" or "motion_withdrawn" or "motion_failed" => AuditEffect.Tried,
        _ when IsError(result) => AuditEffect.Tried,
        _ => AuditEffect.Done,
    };

    /// <summary>What follows the account's name: <c>deleted key</c>, or <c>tried to delete key</c> after an error.</summary>
    public static string Past(string operationId, string result)
    {
        var words = Of(operationId).Replace("force ", "force-", StringComparison.Ordinal).Split(' ', 2);
        var infinitive = $"to {string.Join(' ', words)}";
        return EffectOf(operationId, result) switch
        {
            AuditEffect.Tried => $"tried {infinitive}",
            AuditEffect.Waited => $"waited {infinitive}",
            AuditEffect.Requested => $"requested approval {infinitive}",
            AuditEffect.Authorized => $"used an approval {infinitive}",
            _ => string.Join(' ', [PastTense(words[0]), .. words.Skip(1)]),
        };
    }

    /// <summary>The operation that deletes one of <see cref="AuditEntry.Deleted"/> by itself.</summary>
    public static string DeletionOf(string path) => path.Split('/')[0] switch
    {
        "kv" => "deleteKey",
        "counters" => "deleteCounter",
        "cache" => "deleteCached",
        _ => "deleteDocument",
    };

    private static string PastTense(string verb) => verb switch
    {
        "put" or "set" or "cut" or "read" or "reset" => verb,
        "break" => "broke",
        "get" => "read",
        "hold" => "held",
        "keep" => "kept",
        "leave" => "left",
        "redrive" => "redrove",
        "rerun" => "reran",
        "run" => "ran",
        "send" => "sent",
        "take" => "took",
        "undo" => "undid",
        "withdraw" => "withdrew",
        "cancel" or "commit" or "drop" or "signal" or "stop" or "submit" or "swap" or "transfer" => $"{verb}{verb[^1]}ed",
        [.., 'e'] => $"{verb}d",
        [.., not ('a' or 'e' or 'o'), 'y'] => $"{verb[..^1]}ied",
        _ => $"{verb}ed",
    };
}
