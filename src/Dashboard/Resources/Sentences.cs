using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorate.Dashboard.Resources;

/// <summary>
/// Says in another language what the gateway tells operators in English. The keys of the resources are its sentences with holes for what varies; what fills a
/// hole may be such a phrase itself. A sentence may go on with the reason that an operator gave.
/// </summary>
internal sealed partial class Sentences(Dictionary<string, string> words)
{
    private const string Group = "Said.";

    /// <summary>Whole sentences come before phrases, which would be found in them.</summary>
    private readonly Lazy<(Regex Form, string Words)[]> _known = new(() =>
        [.. words
            .Where(entry => entry.Key.StartsWith(Group, StringComparison.Ordinal))
            .OrderByDescending(entry => entry.Key.EndsWith('.')).ThenByDescending(entry => entry.Key.Length)
            .Select(entry => (FormOf(entry.Key[Group.Length..]), entry.Value))]);

    /// <returns>Null when nobody has translated it.</returns>
    public string? Translate(string text)
    {
        foreach (var (form, known) in _known.Value)
        {
            if (form.Match(text) is { Success: true } match)
            {
                var said = string.Format(CultureInfo.InvariantCulture, known, [.. match.Groups.Values.Skip(1).Where(group => group.Name != "reason").Select(group => Translate(group.Value) ?? group.Value)]);
                return match.Groups["reason"] is { Success: true } reason ? $"{said.TrimEnd('。')}：{reason.Value}。" : said;
            }
        }

        return null;
    }

    /// <summary>Names may hold anything, so that looking for them must not take longer than the text is long.</summary>
    private static Regex FormOf(string sentence)
    {
        var form = Hole().Replace(Regex.Escape(sentence.TrimEnd('.')), "(.+?)");
        return new Regex($"^{form}{(sentence.EndsWith('.') ? "(?:: (?<reason>.+))?\\." : "")}$", RegexOptions.NonBacktracking | RegexOptions.Singleline | RegexOptions.CultureInvariant);
    }

    [GeneratedRegex(@"\\\{\d}")]
    private static partial Regex Hole();
}
