using Quorate.Core.StateMachine.Documents.Versions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>Collections as records of a snapshot: each collection, then its documents, then what regions remember of them.</summary>
internal static class DocumentRecords
{
    private const byte CollectionTag = 70;
    private const byte DocumentTag = 71;
    private const byte VersionsTag = 75;
    private const byte ForkTag = 76;
    private const byte DroppedCollectionTag = 77;
    private const byte StrategyHistoryTag = 160;

    public static IEnumerable<SnapshotRecord> Of(FrozenDocuments documents) => documents.Collections
        .SelectMany(Of)
        .Concat(SnapshotRecord.Of(DroppedCollectionTag, documents.Dropped, (writer, dropped) => writer
            .String(dropped.Name).Time(dropped.At).Byte((byte)dropped.Strategy).Time(dropped.StrategyAt)))
        .Concat(SnapshotRecord.Of(StrategyHistoryTag, documents.Histories, StrategyHistory.Write));

    /// <returns>False: the record is none of these.</returns>
    /// <exception cref="FormatException">The record is damaged, or its collection is missing.</exception>
    public static bool Restore(byte tag, ref ByteReader reader, DocumentSet set)
    {
        switch (tag)
        {
            case CollectionTag:
                set.Create(reader.String(), reader.OneOf<ConflictStrategy>(), reader.Time());
                return true;
            case DroppedCollectionTag:
                set.Remember(new DroppedCollection(reader.String(), reader.Time(), reader.OneOf<ConflictStrategy>(), reader.Time()));
                return true;
            case StrategyHistoryTag:
                set.Remember(StrategyHistory.Read(ref reader));
                return true;
            case DocumentTag:
                CollectionOf(ref reader, set).Set(VersionFormat.ReadDocument(ref reader));
                return true;
            case VersionsTag:
                CollectionOf(ref reader, set).Keep(reader.String(), VersionSet.Of(reader.List(VersionFormat.ReadVersion)));
                return true;
            case ForkTag:
                var collection = CollectionOf(ref reader, set);
                var fork = collection.Get(reader.String()) ?? throw new FormatException("a fork comes before its document");
                collection.Set(fork, reader.String());
                return true;
            default:
                return false;
        }
    }

    private static IEnumerable<SnapshotRecord> Of(FrozenCollection collection) => collection.Documents.All()
        .Select(pair => new SnapshotRecord(DocumentTag, writer => writer.String(collection.Name).Item(pair.Value, VersionFormat.Write)))
        .Prepend(new SnapshotRecord(CollectionTag, writer => writer.String(collection.Name).Byte((byte)collection.Strategy).Time(collection.CreatedAt)))
        .Concat(collection.Versions.All().Select(pair => new SnapshotRecord(
            VersionsTag, writer => writer.String(collection.Name).String(pair.Key).List(pair.Value.Versions, VersionFormat.Write))))
        .Concat(collection.Forks.All().Select(pair => new SnapshotRecord(
            ForkTag, writer => writer.String(collection.Name).String(pair.Key).String(pair.Value))));

    private static DocumentCollection CollectionOf(ref ByteReader reader, DocumentSet set) =>
        reader.String() is var name && set.Get(name) is { } collection ? collection : throw new FormatException($"a document comes before its collection '{name}'");
}
