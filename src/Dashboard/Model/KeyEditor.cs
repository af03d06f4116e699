using System.Text.Encodings.Web;

namespace Quorate.Dashboard.Model;

/// <summary>A key being edited.</summary>
public sealed class KeyEditor : ValueEditor<KeyView>
{
    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Longer text is not indented: with deep nesting that can make it many times as long, too long to be typed in.</summary>
    private const int Indented = 256 << 10;

    private (KeyRevisionView Revision, string Text)? _restored;

    private KeyEditor(string key, KeyView? start)
        : base(key, start, view => view.Value)
    {
    }

    /// <summary>The revision that a save expects; 0: that the key does not exist.</summary>
    public long ExpectedRevision => Base?.Revision ?? 0;

    /// <summary>The earlier revision that a save would restore. Null once its text is edited.</summary>
    public KeyRevisionView? Restored => Dirty && _restored?.Text == Text.Text ? _restored?.Revision : null;

    /// <summary>The state whose TTL and session a save keeps. Null if the save restores a permanent revision.</summary>
    public KeyView? Lifetime => Restored is { Permanent: true } ? null : Base;

    public static KeyEditor Open(KeyView key) => new(key.Key, key);

    public static KeyEditor Create(string key) => new(key, null);

    /// <summary>The cluster has a newer state of the key.</summary>
    public void Receive(KeyView current)
    {
        if (current.Revision <= Math.Max(ExpectedRevision, Theirs?.Revision ?? 0))
        {
            return;
        }

        if (Dirty)
        {
            Set(current);
        }
        else
        {
            Follow(current);
        }
    }

    public void Restore(KeyRevisionView revision)
    {
        Edit(new JsonText(Write(revision.Value)));
        _restored = (revision, Text.Text);
    }

    public void ReceiveRemoval() => Set(null);

    /// <summary>A save was refused.</summary>
    /// <param name="current">What stands there instead; null when the key is gone.</param>
    public void Refuse(KeyView? current)
    {
        Conflict = true;
        Set(current);
    }

    /// <summary>A save went through. What was typed since it began stays, and is not saved.</summary>
    /// <param name="text">What was saved.</param>
    public void Saved(JsonText text, long revision, DateTimeOffset at)
    {
        var typed = Text;
        var kept = _restored is { Revision.Permanent: true } restored && restored.Text == text.Text ? null : Base;
        _restored = null;
        Restart(new KeyView(Key, text.Value, revision, Base?.CreateRevision ?? revision, (Base?.Version ?? 0) + 1, at, kept?.ExpiresAt, Size(text.Value),
            SessionId: kept?.SessionId));
        if (typed.Text != text.Text)
        {
            Edit(typed);
        }
    }

    public static string Write(JsonElement? value)
    {
        if (value is not { ValueKind: not JsonValueKind.Undefined } element)
        {
            return "null";
        }

        var text = JsonSerializer.Serialize(element, Readable);
        return text.Length <= Indented ? text : JsonSerializer.Serialize(element, Compact);
    }

    private static int Size(JsonElement value) => System.Text.Encoding.UTF8.GetByteCount(value.GetRawText());
}
