using System.Runtime.CompilerServices;

namespace Quorate.Dashboard.Model;

/// <summary>One value being edited. What others write meanwhile is shown beside it and never replaces what was typed.</summary>
public abstract class ValueEditor<TView>
    where TView : class
{
    private readonly Func<TView, JsonElement?> _valueOf;

    /// <summary>The states that <see cref="Follow"/> replaced, by the id of their text.</summary>
    private readonly ConditionalWeakTable<object, TView> _replaced = new();
    private string _original = "";

    private protected ValueEditor(string key, TView? start, Func<TView, JsonElement?> valueOf)
    {
        (Key, _valueOf) = (key, valueOf);
        Restart(start);
    }

    public string Key { get; }

    /// <summary>The state that the edit started from; null when there was none.</summary>
    public TView? Base { get; private set; }

    public JsonText Text { get; private set; } = new("");

    /// <summary>What stands there now, when that is not what the edit started from.</summary>
    public TView? Theirs { get; private set; }

    /// <summary>It was deleted or expired while it was edited.</summary>
    public bool Removed { get; private set; }

    /// <summary>A save was refused because somebody else wrote first; the operator decides.</summary>
    public bool Conflict { get; private protected set; }

    public bool Dirty => Text.Text != _original;

    /// <summary>A first keystroke can cross a concurrent write on its way from the browser. The edit then starts from the state that the user saw.</summary>
    public void Edit(JsonText text)
    {
        if (!Dirty && text.TypedOver is { } displayed && _replaced.TryGetValue(displayed, out var seen))
        {
            var theirs = Removed ? null : Base;
            Restart(seen);
            Set(theirs);
        }

        Text = text;
    }

    /// <summary>Gives up the own text.</summary>
    public void TakeTheirs() => Restart(Theirs);

    /// <summary>Keeps the own text and expects their state, so that a save overwrites exactly what was looked at.</summary>
    public void KeepMine()
    {
        (Base, _original) = (Theirs, KeyEditor.Write(Theirs is null ? null : _valueOf(Theirs)));
        (Theirs, Removed, Conflict) = (null, false, false);
    }

    /// <summary>Something else stands there now; null: nothing.</summary>
    private protected void Set(TView? theirs) => (Theirs, Removed) = (theirs, theirs is null);

    /// <summary>Shows a concurrent write in an editor that has no changes.</summary>
    private protected void Follow(TView current)
    {
        if (Base is not null)
        {
            _replaced.AddOrUpdate(Text.Id, Base);
        }

        Restart(current);
    }

    private protected void Restart(TView? from)
    {
        Text = new JsonText(_original = from is null ? "" : KeyEditor.Write(_valueOf(from)));
        (Base, Theirs, Removed, Conflict) = (from, null, false, false);
    }
}
