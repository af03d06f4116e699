using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Replication;

namespace Quorate.Server.Replication.Documents;

/// <summary>One of a list of documents. Those of the system's own collections are an entry of the log of changes, or made already.</summary>
internal readonly record struct ListedDocument(Document? Document = null, SyncEntry? Entry = null, DocumentView? View = null)
{
    public string Key => Document?.Key ?? Entry?.Sequence.ToString(CultureInfo.InvariantCulture) ?? View!.Key;
}

/// <summary>The list of a collection's documents.</summary>
internal sealed class DocumentsTable : ITable<ListedDocument>
{
    public static string Name => "key";

    public static IReadOnlyDictionary<string, Func<ListedDocument, long?>> Figures { get; } = new Dictionary<string, Func<ListedDocument, long?>>
    {
        ["sequence"] = item => item.Document?.Sequence ?? item.Entry?.Sequence ?? item.View!.Sequence,
        ["modifiedAt"] = item => item.Document?.ModifiedAt.UnixMs ?? item.Entry?.At.UnixMs ?? item.View!.ModifiedAt.ToUnixTimeMilliseconds(),
    };

    /// <summary>The log of changes stands by number.</summary>
    public static string NameOf(ListedDocument item) => item.Entry?.Sequence.ToString("D19", CultureInfo.InvariantCulture) ?? item.Key;

    public static IEnumerable<string?> TextsOf(ListedDocument item) => [item.Key];
}
