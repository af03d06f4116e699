using System.Text.RegularExpressions;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;

namespace Quorate.Dashboard.Tests.Resources;

/// <summary>One state has one word. <c>ProblemWords</c> checks the gateway's messages for the same words.</summary>
public class StateWordsTests
{
    private static readonly Text Chinese = new() { Language = Text.Chinese };

    public static TheoryData<string, string> Kinds
    {
        get
        {
            var kinds = ProblemKindInfo.All.Select(kind => kind.Name).Where(kind => Chinese.Has($"RowProblem.{kind}"));
            TheoryData<string, string> cases = [];
            foreach (var kind in kinds.Except([ProblemKinds.Custom]))
            {
                cases.Add(kind, Text.English);
                cases.Add(kind, Text.Chinese);
            }

            return cases;
        }
    }

    [Fact]
    public void EachWord_StandsOnce_AndHasItsOwnTranslation()
    {
        var words = StateWords.All.Select(word => word.English).ToList();

        Assert.Distinct(words);
        Assert.All(words, word => Assert.True(Chinese.Has($"State.{word}"), word));
        Assert.Distinct(words.Select(Chinese.State));
    }

    [Fact]
    public void EachStateOfTheApi_HasAWord()
    {
        var states = typeof(SystemStates).GetFields().Select(field => $"SystemState.{field.GetRawConstantValue()}");
        var conditions = NodeConditions.All.Select(condition => $"Condition.{condition}");

        Assert.Empty(states.Concat(conditions).Except(StateWords.All.SelectMany(word => word.Keys)));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void TitlesAndSentences_OfAProblem_HaveTheWordOfItsRow(string kind, string language)
    {
        var text = new Text { Language = language };
        var word = text.Word("RowProblem", kind);
        string[] keys = [$"Title.{kind}.open", $"Title.{kind}.past", $"Board.Group.{kind}", $"Problem.{kind}"];

        Assert.All(keys.Where(text.Has), key => Assert.Contains(word, text[key], StringComparison.OrdinalIgnoreCase));
    }

    [Theory]
    [InlineData(SystemStates.Stopped, null)]
    [InlineData(SystemStates.Stalled, null)]
    [InlineData(SystemCauses.RecordsLost, SystemCauses.RecordsLost)]
    public void Title_OfAReader_HasTheWordOfItsState(string detail, string? cause)
    {
        var problem = new HealthProblem(ProblemKinds.ReaderStuck, "warning", "bus/a/b", default, 1, detail, "", "")
        {
            Cause = cause,
        }.Completed();

        Assert.All(
            [new Text(), Chinese],
            text => Assert.Contains(text.State(StateWords.Of(problem)), text.ShortTitle(problem, isResolved: false)));
    }

    [Fact]
    public void Overview_HasTheWordOfTheRow()
    {
        var row = new SystemQueue("q", "queue", SystemStates.Ok, 0, null) { System = SystemView.Own };

        Assert.Equal("已暂停", Chinese.StateOf(row with { State = SystemStates.Paused }));
        Assert.Equal("健康", Chinese.StateOf(row));
    }

    [Fact]
    public void Headlines_CountNoRows() => Assert.DoesNotContain(
        WordingTests.English,
        entry => Regex.IsMatch(entry.Key, @"^(Fact|Scope|Facet|Board)\.|Headline")
            && Regex.IsMatch(entry.Value, @"\} rows?\b"));
}
