namespace Quorate.Contracts;

public static partial class Routes
{
    public static string DocumentChanges(string collection) => $"{Collection(collection)}/changes";

    public static string WatchDocumentChanges(string collection) => $"{DocumentChanges(collection)}:watch";
}

/// <summary>A page of a collection's changes. Each document and each conflict appears once, in its current state.</summary>
/// <param name="Items">The changes, oldest first. A page ends after about 1 MiB of values.</param>
/// <param name="Position">Store it after you have applied the items, and send it as <c>since</c>. Treat it as opaque.</param>
/// <param name="HasMore">Whether further changes follow this page.</param>
public sealed record DocumentChanges(IReadOnlyList<DocumentChange> Items, string Position, bool HasMore);

/// <summary>The last change of a document, or of one of its conflicts.</summary>
/// <param name="Kind">One of <see cref="DocumentChangeKinds"/>.</param>
/// <param name="Key">The document's key.</param>
/// <param name="Rev">The revision of the document or of its deletion; null for a conflict.</param>
/// <param name="Document">For <c>put</c>: the document with its whole value.</param>
/// <param name="ConflictId">For <c>conflict</c>: the conflict's id.</param>
/// <param name="Conflict">
/// For <c>conflict</c>: the conflict with its status and versions; null if it has left the conflict log.
/// </param>
public sealed record DocumentChange(
    string Kind, string Key, string? Rev, DocumentView? Document, string? ConflictId, ConflictView? Conflict);

public static class DocumentChangeKinds
{
    /// <summary>The document was created or updated.</summary>
    public const string Put = "put";

    /// <summary>The document was deleted.</summary>
    public const string Deleted = "deleted";

    /// <summary>A conflict of the document was detected, resolved or reopened.</summary>
    public const string Conflict = "conflict";
}
