using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class KeyEditorTests
{
    [Fact]
    public void Receive_WhileUntouched_ShowsTheNewValue()
    {
        var editor = KeyEditor.Open(Examples.Key("k", "1", 5));

        editor.Receive(Examples.Key("k", "2", 6));

        Assert.Equal(("2", 6L, false), (editor.Text.Text, editor.ExpectedRevision, editor.Dirty));
    }

    [Fact]
    public void Receive_WhileEditing_NeverTouchesTheText()
    {
        var editor = Edited("3");

        editor.Receive(Examples.Key("k", "2", 6));

        Assert.Equal(("3", 5L), (editor.Text.Text, editor.ExpectedRevision));
        Assert.Equal(6, editor.Theirs!.Revision);
    }

    [Theory]
    [InlineData(true, 5L, 7L)]
    [InlineData(false, 7L, null)]
    public void Edit_AfterConcurrentWrites_ConflictsOnlyIfTheBrowserHadNotDisplayedThem(bool crossed, long expected, long? theirs)
    {
        var editor = KeyEditor.Open(Examples.Key("k", "1", 5));
        var first = editor.Text;
        editor.Receive(Examples.Key("k", "2", 6));
        editor.Receive(Examples.Key("k", "3", 7));

        editor.Edit(new JsonText("11") { TypedOver = (crossed ? first : editor.Text).Id });

        Assert.Equal(("11", expected, theirs), (editor.Text.Text, editor.ExpectedRevision, editor.Theirs?.Revision));
    }

    [Fact]
    public void Receive_OlderRevision_IsIgnored()
    {
        var editor = Edited("3");
        editor.Receive(Examples.Key("k", "2", 7));

        editor.Receive(Examples.Key("k", "1", 6));

        Assert.Equal(7, editor.Theirs!.Revision);
    }

    [Fact]
    public void KeepMine_AfterAConflict_ExpectsTheirRevision()
    {
        var editor = Edited("3");
        editor.Refuse(Examples.Key("k", "2", 6));

        editor.KeepMine();

        Assert.Equal(("3", 6L, true, false), (editor.Text.Text, editor.ExpectedRevision, editor.Dirty, editor.Conflict));
        Assert.Null(editor.Theirs);
    }

    [Fact]
    public void TakeTheirs_AfterAConflict_GivesUpMine()
    {
        var editor = Edited("3");
        editor.Refuse(Examples.Key("k", "2", 6));

        editor.TakeTheirs();

        Assert.Equal(("2", 6L, false, false), (editor.Text.Text, editor.ExpectedRevision, editor.Dirty, editor.Conflict));
    }

    [Fact]
    public void KeepMine_WhenTheKeyIsGone_ExpectsThatItDoesNotExist()
    {
        var editor = Edited("3");
        editor.Refuse(null);

        editor.KeepMine();

        Assert.Equal((0L, "3"), (editor.ExpectedRevision, editor.Text.Text));
    }

    [Theory]
    [InlineData("{\"a\":}", "1:6")]
    [InlineData("{\n  x\n}", "2:3")]
    public void Edit_NotJson_NamesThePlace(string text, string place) => Assert.Equal(place, Edited(text).Text.Error);

    [Theory]
    [InlineData("null")]
    [InlineData("\"text\"")]
    [InlineData("[1, 2]")]
    public void Edit_AnyJson_IsAccepted(string text) => Assert.Null(Edited(text).Text.Error);

    [Fact]
    public void Saved_Then_IsCleanAtTheNewRevision()
    {
        var editor = Edited("[1,2]");

        editor.Saved(editor.Text, 9, Examples.Now);

        Assert.Equal((9L, false), (editor.ExpectedRevision, editor.Dirty));
    }

    [Fact]
    public void Saved_TypedMeanwhile_KeepsTheTextAndDoesNotCallItSaved()
    {
        var editor = Edited("[1,2]");
        var saved = editor.Text;
        editor.Edit(new JsonText("[1,2,3]"));

        editor.Saved(saved, 9, Examples.Now);

        Assert.Equal(("[1,2,3]", 9L, true, "[1,2]"), (editor.Text.Text, editor.ExpectedRevision, editor.Dirty, editor.Base!.Value!.Value.GetRawText()));
    }

    [Fact]
    public void Open_DeeplyNestedAndLarge_ShowsNoMoreThanWasStored()
    {
        var value = $"{new string('[', 50)}{string.Join(',', Enumerable.Repeat("1", 100_000))}{new string(']', 50)}";

        Assert.Equal(value, KeyEditor.Open(Examples.Key("k", value, 5)).Text.Text);
    }

    private static KeyEditor Edited(string text)
    {
        var editor = KeyEditor.Open(Examples.Key("k", "1", 5));
        editor.Edit(new JsonText(text));
        return editor;
    }
}
