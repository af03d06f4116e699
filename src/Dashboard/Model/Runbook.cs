using System.Text.RegularExpressions;

namespace Quorate.Dashboard.Model;

/// <param name="Paragraphs">Each as a sequence of spans.</param>
internal sealed record RunbookEntry(string Rule, string Severity, IReadOnlyList<IReadOnlyList<RunbookSpan>> Paragraphs);

/// <param name="Entry">The rule whose entry the span links to.</param>
/// <param name="Page">The page of the manual that the span refers to, as a path in the source tree.</param>
internal sealed record RunbookSpan(string Text, bool IsCode = false, bool IsStrong = false, string? Entry = null, string? Page = null);

/// <summary>
/// The manual's alert runbook, embedded so that its links work without internet access. Its entries use only paragraphs, code, bold text and links. A test
/// fails if other Markdown appears.
/// </summary>
internal static partial class Runbook
{
    private static readonly Uri Folder = new("file:///docs/operations/");

    public static IReadOnlyList<RunbookEntry> Entries { get; } = Read("runbook.md");

    /// <summary>The Chinese entries. Their order and severity come from <see cref="Entries"/>.</summary>
    public static IReadOnlyDictionary<string, RunbookEntry> Chinese { get; } = Read("runbook.zh.md").ToDictionary(entry => entry.Rule);

    /// <summary>An entry that has no translation shows the rule's translated advice.</summary>
    public static IEnumerable<RunbookEntry> In(Text text) => text.Language != Text.Chinese ? Entries : Entries.Select(entry => entry with
    {
        Paragraphs = Chinese.GetValueOrDefault(entry.Rule)?.Paragraphs ?? [[new RunbookSpan(text.Word("Advice", entry.Rule))]],
    });

    public static string AddressOf(string rule) => $"{Routes.Runbook}#{rule}";

    private static List<RunbookEntry> Read(string resource)
    {
        using var reader = new StreamReader(typeof(Runbook).Assembly.GetManifestResourceStream(resource)!);
        return
        [
            .. from section in reader.ReadToEnd().ReplaceLineEndings("\n").Split("\n## ").Skip(1)
               from entry in section.Split("\n### ").Skip(1)
               let blocks = entry.Split("\n\n", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
               select new RunbookEntry(blocks[0], section.Split('\n')[0].ToLowerInvariant(), [.. blocks.Skip(1).Select(SpansOf)]),
        ];
    }

    private static IReadOnlyList<RunbookSpan> SpansOf(string paragraph) => [.. Span().Matches(paragraph.Replace('\n', ' ')).Select(SpanOf)];

    private static RunbookSpan SpanOf(Match match)
    {
        var (text, target) = (match.Groups["text"].Value, match.Groups["target"].Value);
        return new RunbookSpan(
            text.Replace("`", "", StringComparison.Ordinal),
            IsCode: text.StartsWith('`'),
            IsStrong: match.Groups["strong"].Success,
            Entry: target.StartsWith('#') ? target[1..] : null,
            Page: target is ['#', ..] or "" ? null : new Uri(Folder, target.Split('#')[0]).AbsolutePath[1..]);
    }

    [GeneratedRegex(@"\[(?<text>[^\]]+)\]\((?<target>[^)]+)\)|(?<strong>\*\*)(?<text>[^*]+)\*\*|(?<text>`[^`]+`)|(?<text>.[^\[*`]*)")]
    private static partial Regex Span();
}
