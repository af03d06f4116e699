using System.Text.RegularExpressions;

namespace Quorate.Server.Platform.Permissions;

/// <summary>
/// Tells the name of a function or class from free text, which is a payload. Bull and BullMQ take any text as a job's
/// name, and the other libraries do not validate theirs.
/// </summary>
internal static partial class CodeNames
{
    private const int MaxLength = 200;

    /// <summary>The name as a caller without the grant on payloads sees it.</summary>
    public static string? OrPlaceholder(string? name) =>
        name is null || (name.Length <= MaxLength && Identifiers().IsMatch(name)) ? name : PayloadPolicies.Placeholder;

    /// <summary>
    /// ASCII identifiers with the separators of the libraries' languages, such as <c>Mail::Reset#call</c>. A number
    /// can have two digits, as in <c>step-2</c>. A longer one is probably the id of a person or an order.
    /// </summary>
    [GeneratedRegex(
        @"\A[A-Za-z_$<][A-Za-z0-9_$`]*([-.:#+<>\[]+([A-Za-z_$][A-Za-z0-9_$`]*|[0-9]{1,2}))*[>?!]?\z",
        RegexOptions.NonBacktracking)]
    private static partial Regex Identifiers();
}
