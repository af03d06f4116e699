namespace Quorate.Architecture.Tests;

/// <summary>The limit covers all of <c>docs</c>, so moving text to another folder does not make room.</summary>
public sealed class ManualLengthTests
{
    private const int MaxWords = 120_000;

    [Fact]
    public void Docs_StayWithinTheWordLimit()
    {
        var words = Repository.Files("docs", "*.md").Sum(page => WordsOf(Repository.Read(page)));

        Assert.True(words <= MaxWords, $"docs has {words} words, and the limit is {MaxWords}. See \"Writing the manual\" in CONTRIBUTING.md.");
    }

    /// <summary>As <c>wc -w</c> counts them in a UTF-8 locale.</summary>
    private static int WordsOf(string text) => text.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries).Length;
}
