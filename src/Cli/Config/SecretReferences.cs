using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Cli.Config;

/// <summary>References to environment variables: <c>${NAME}</c>. <c>$${</c> is a literal <c>${</c>.</summary>
internal static partial class SecretReferences
{
    private const string Escaped = "$${";

    public static string Escape(string text) => text.Replace("${", Escaped, StringComparison.Ordinal);

    /// <summary>
    /// Reads a field that cannot have references. Storing a reference there literally would hide the user's error.
    /// </summary>
    /// <exception cref="FormatException">The text has a reference.</exception>
    public static string Unescape(string text) => Reference().Replace(text, match => match.Value switch
    {
        Escaped => "${",
        "${" => "${",
        _ => throw new FormatException(
            $"Only connectionString and address can use variables. For the text, write ${match.Value}."),
    });

    /// <summary>
    /// Inserts the variables. A credential within a URL is percent-encoded, so a variable holds a password as it is typed.
    /// </summary>
    /// <exception cref="FormatException">A reference is malformed, or its variable is not set.</exception>
    public static string Expand(string template, Func<string, string?> environment)
    {
        if (WithoutBraces().Matches(template).Any(match => environment(match.Value) is not null))
        {
            throw new FormatException("Write a reference as ${NAME}, with braces. Write a literal $ as %24.");
        }

        var unset = new List<string>();
        var expanded = Reference().Replace(template, match =>
        {
            if (!match.Groups["name"].Success)
            {
                return match.Value == Escaped ? "${" : throw new FormatException("A reference must have the form ${NAME}.");
            }

            // CI systems pass a missing secret as an empty variable.
            var value = environment(match.Groups["name"].Value)?.TrimEnd('\r', '\n') ?? "";
            if (value.Length == 0)
            {
                unset.Add(match.Groups["name"].Value);
            }

            return Encode(value, template[..match.Index], template[(match.Index + match.Length)..]);
        });
        return unset is []
            ? expanded.Trim()
            : throw new FormatException(
                $"Environment variables that are not set or empty: {string.Join(", ", unset.Distinct())}.");
    }

    /// <summary>Replaces each masked secret with a reference whose name tells the object and the secret's purpose.</summary>
    /// <param name="masked">The secret field of each object.</param>
    public static Dictionary<ObjectId, string> Name(Dictionary<ObjectId, string> masked)
    {
        var secrets = masked.ToDictionary(each => each.Key, each => Mask().Matches(Escape(each.Value)));
        var uses = secrets.SelectMany(each => each.Value.Select(match => VariableOf(each.Key, match))).CountBy(name => name)
            .ToDictionary();
        return masked.ToDictionary(each => each.Key, each => Mask().Replace(Escape(each.Value), match =>
        {
            // 'a-b' and 'a.b' must not share a secret. A counter would give one object's variable to another after a deletion.
            var name = VariableOf(each.Key, match);
            var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{each.Key.Path} {match.Index}"));
            return uses[name] == 1 ? $"${{{name}}}" : $"${{{name}_{Convert.ToHexString(hash, 0, 3)}}}";
        }));
    }

    private static string VariableOf(ObjectId id, Match mask)
    {
        var purpose = (mask.Groups["option"].Value, mask.Index) switch
        {
            ("", 0) => id.Section.SecretField!,
            ("", _) => "password",
            ("registry", _) => "registryPassword",
            (var option, _) => option,
        };
        var words = string.Concat(purpose.Select(letter => char.IsAsciiLetterUpper(letter) ? $"_{letter}" : $"{letter}"));
        var name = $"{id.Section.Noun}_{id.Name}_{words}";
        return string.Concat(name.Select(letter => char.IsAsciiLetterOrDigit(letter) ? char.ToUpperInvariant(letter) : '_'));
    }

    private static string Encode(string value, string before, string after)
    {
        if (after.StartsWith("%40", StringComparison.Ordinal) && EncodedRegistry().IsMatch(before))
        {
            return Uri.EscapeDataString(Uri.EscapeDataString(value));
        }

        return Credential().IsMatch($"{before}\0{after}") ? Uri.EscapeDataString(value) : value;
    }

    [GeneratedRegex(@"\$\$\{|\$\{(?:(?<name>[A-Za-z_][A-Za-z0-9_]*)\})?")]
    private static partial Regex Reference();

    [GeneratedRegex(@"(?<=\$)[A-Z][A-Z0-9_]*")]
    private static partial Regex WithoutBraces();

    /// <summary>A mask that stands for a whole address, a password, or the value of a secret option.</summary>
    [GeneratedRegex(
        @"^\*\*\*$|(?<=[?&](?<option>registry)=[^&]*(?::|%3[Aa]))\*\*\*(?=@|%40)|(?<=:)\*\*\*(?=@)"
        + @"|(?<=[?&](?<option>sentinelPassword|registryToken)=)\*\*\*(?=&|$)")]
    private static partial Regex Mask();

    /// <summary>Whether the reference, shown as NUL, is part of a user, a password or a secret option.</summary>
    [GeneratedRegex(
        @"://[^/?@]*:[^/?@]*\0[^/?@]*@|://[^/?@]*\0[^/?@]*:[^/?@]*@|[?&](?:sentinelPassword|registryToken|clientSecret)=[^&]*\0")]
    private static partial Regex Credential();

    [GeneratedRegex(@"[?&]registry=[^&]*$")]
    private static partial Regex EncodedRegistry();
}
