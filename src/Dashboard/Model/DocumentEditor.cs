namespace Quorate.Dashboard.Model;

/// <summary>A document being edited.</summary>
public sealed class DocumentEditor : ValueEditor<DocumentView>
{
    private DocumentEditor(string key, DocumentView? start)
        : base(key, start, document => document.Value)
    {
    }

    public static DocumentEditor Open(DocumentView document) => new(document.Key, document);

    public static DocumentEditor Create(string key) => new(key, null);

    /// <summary>What is stored now; null when it is gone.</summary>
    public void Receive(DocumentView? current)
    {
        if (current?.Rev == Base?.Rev)
        {
            return;
        }

        if (current is not null && !Dirty)
        {
            Follow(current);
        }
        else
        {
            Set(current);
        }
    }
}
