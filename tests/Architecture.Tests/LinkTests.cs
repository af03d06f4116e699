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
            where !Exists(link.File, link.Anchor)
            select $"{link.document}: {link.File}#{link.Anchor}";

        Assert.Contains(links, link => link.Anchor is not null);
        Assert.False(broken.Any(), string.Join('\n', broken));
    }

    /// <summary>Users read these files, and Helm and Prometheus print them.</summary>
    [Fact]
    public void Links_InDeploymentFiles_LeadToFilesAndHeadings() =>
        AssertExist(string.Join('\n', Repository.Files("deploy").Append("docker-compose.yml").Select(Repository.Read)));

    /// <summary>NuGet shows this file without the repository.</summary>
    [Fact]
    public void Readme_OfThePackages_HasNoRelativeLink()
    {
        const string readme = "deploy/nuget/README.md";

        Assert.Contains(readme, Repository.Read("Package.props"), StringComparison.Ordinal);
        Assert.Empty(LinksOf(readme));
    }

    [Fact]
    public void Pages_OfTheManual_AreInAnIndex()
    {
        var indexed = LinksOf(Index).Concat(LinksOf("docs/internals/decisions.md")).Select(link => link.File);

        Assert.Empty(Repository.Files("docs", "*.md").Except(indexed).Except([Index]));
    }

    private static void AssertExist(string text)
    {
        var links = PathFromRoot().Matches(text).Select(link => link.Value.Split('#')).ToList();
        var broken = links.Where(link => !Exists(link[0], link.ElementAtOrDefault(1))).Select(link => string.Join('#', link));

        Assert.NotEmpty(links);
        Assert.False(broken.Any(), string.Join('\n', broken));
    }

    private static bool Exists(string file, string? anchor)
    {
        var path = Path.Combine(Repository.Root, file);
        if (anchor is null)
        {
            return Path.Exists(path);
        }

        return File.Exists(path) && AnchorsOf(file).Contains(anchor);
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

    [GeneratedRegex(@"(?<![\w/])docs/[\w/.-]+\.md(#[\w-]+)?")]
    private static partial Regex PathFromRoot();

    [GeneratedRegex("^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();
}
