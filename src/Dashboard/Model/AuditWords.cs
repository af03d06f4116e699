namespace Quorate.Dashboard.Model;

/// <summary>Turns the operation id of an audit entry into words.</summary>
internal static class AuditWords
{
    private static readonly HashSet<string?> Errors = [.. typeof(ErrorCodes).GetFields().Select(code => code.GetRawConstantValue() as string)];

    /// <summary>In Byzantine mode, any member can name any account, so the name includes the member that signed the entry.</summary>
    public static string ActorOf(AuditEntry entry) => entry.Member is { } member ? $"{member}::{entry.Account}" : entry.Account;

    public static bool IsError(string result) => Errors.Contains(result);

    /// <summary><c>DeleteKey</c> becomes <c>delete key</c>.</summary>
    public static string Of(string operationId) =>
        string.Concat(operationId.Select(letter => char.IsUpper(letter) ? $" {char.ToLowerInvariant(letter)}" : $"{letter}")).TrimStart();

    /// <summary>What follows the account's name: <c>deleted key</c>, or <c>tried to delete key</c> after an error.</summary>
    public static string Past(string operationId, string result)
    {
        var words = Of(operationId).Replace("force ", "force-", StringComparison.Ordinal).Split(' ', 2);
        return Errors.Contains(result) ? $"tried to {string.Join(' ', words)}" : string.Join(' ', [PastTense(words[0]), .. words.Skip(1)]);
    }

    /// <summary>The operation in the console's language.</summary>
    public static string Of(string operationId, Text text) => Translate(operationId, text) ?? Of(operationId);

    public static string Past(string operationId, string result, Text text) => Translate(operationId, text) is { } words
        ? text.Translation("Operation", Errors.Contains(result) ? "Tried" : "Done", words)!
        : Past(operationId, result);

    /// <summary>Operation ids have the word order of Chinese, so most are translated word by word. Null if a word has no translation.</summary>
    private static string? Translate(string operationId, Text text)
    {
        var words = Of(operationId).Split(' ');
        var translated = words.Select(word => text.Translation("Operation", word)).ToList();
        return text.Translation("Operation", string.Join('_', words)) ?? (translated.Contains(null) ? null : string.Concat(translated));
    }

    private static string PastTense(string verb) => verb switch
    {
        "put" or "set" or "cut" or "read" or "reset" => verb,
        "break" => "broke",
        "get" => "read",
        "hold" => "held",
        "keep" => "kept",
        "leave" => "left",
        "redrive" => "redrove",
        "run" => "ran",
        "send" => "sent",
        "take" => "took",
        "undo" => "undid",
        "withdraw" => "withdrew",
        "cancel" or "commit" or "drop" or "signal" or "stop" or "submit" or "transfer" => $"{verb}{verb[^1]}ed",
        [.., 'e'] => $"{verb}d",
        [.., not ('a' or 'e' or 'o'), 'y'] => $"{verb[..^1]}ied",
        _ => $"{verb}ed",
    };
}
