using System.Text.RegularExpressions;

namespace Quorate.Architecture.Tests;

/// <summary>Every relative link in a Markdown file leads to a file, and its anchor to a heading.</summary>
public sealed partial class LinkTests
{
    private const string Index = "docs/README.md";

    [Fact]
    public void Links_OfAllDocuments_LeadToFilesAndHeadings()
    {
        var links = (from document in Documents() from link in LinksOf(document) select (document, link.File, link.Anchor)).ToList();
        var broken =
            from link in links
            let path = Path.Combine(Repository.Root, link.File)
            where !Path.Exists(path) || (link.Anchor is not null && !(File.Exists(path) && AnchorsOf(link.File).Contains(link.Anchor)))
            select $"{link.document}: {link.File}#{link.Anchor}";

        Assert.Contains(links, link => link.Anchor is not null);
        Assert.False(broken.Any(), string.Join('\n', broken));
    }

    [Fact]
    public void Pages_OfTheManual_AreInAnIndex()
    {
        var indexed = LinksOf(Index).Concat(LinksOf("docs/internals/decisions.md")).Select(link => link.File);

        Assert.Empty(Repository.Files("docs", "*.md").Except(indexed).Except([Index]));
    }

    /// <summary>Hidden folders hold tools and caches; <c>.github</c> is ours.</summary>
    private static IEnumerable<string> Documents() =>
        Repository.Files("", "*.md").Where(path => !path.Split('/').Any(part => part.StartsWith('.') && part != ".github"));

    private static IEnumerable<(string File, string? Anchor)> LinksOf(string document) =>
        from link in Link().Matches(Prose(document))
        let target = link.Groups[1].Value.Split('#', 2)
        where !target[0].Contains(':', StringComparison.Ordinal)
        let path = target[0].Length == 0 ? document : Path.Combine(Path.GetDirectoryName(document)!, target[0])
        select (Path.GetRelativePath(Repository.Root, Path.Combine(Repository.Root, path)).Replace('\\', '/'), target.ElementAtOrDefault(1));

    /// <summary>As GitHub derives them: lower case, without punctuation, and with hyphens for spaces.</summary>
    private static IEnumerable<string> AnchorsOf(string document) =>
        Heading().Matches(Prose(document)).Select(heading => Punctuation().Replace(heading.Groups[1].Value.Trim(), "").Replace(' ', '-').ToLowerInvariant());

    private static string Prose(string document) => CodeBlock().Replace(Repository.Read(document), "");

    [GeneratedRegex(@"^ *```.*?^ *```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"\]\(([^)]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex("^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();
}
