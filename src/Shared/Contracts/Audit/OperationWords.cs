namespace Quorate.Contracts;

/// <summary>Turns the id of an operation into English words.</summary>
internal static class OperationWords
{
    /// <summary>The result of an action on jobs that failed after its request had succeeded.</summary>
    public const string Failed = "operation_failed";

    private static readonly HashSet<string?> Errors =
        [Failed, .. typeof(ErrorCodes).GetFields().Select(code => code.GetRawConstantValue() as string)];

    public static bool IsError(string result) => Errors.Contains(result);

    /// <summary><c>deleteKey</c> and <c>delete-key</c> become <c>delete key</c>.</summary>
    public static string Of(string operationId) => string.Concat(
        operationId.Replace('-', ' ').Select(letter => char.IsUpper(letter) ? $" {char.ToLowerInvariant(letter)}" : $"{letter}"))
        .TrimStart();

    /// <summary>What follows the account's name: <c>deleted key</c>, or <c>tried to delete key</c> after an error.</summary>
    public static string Past(string operationId, string result)
    {
        var words = Of(operationId).Replace("force ", "force-", StringComparison.Ordinal).Split(' ', 2);
        return IsError(result)
            ? $"tried to {string.Join(' ', words)}"
            : string.Join(' ', [PastTense(words[0]), .. words.Skip(1)]);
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
