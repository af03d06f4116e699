using Quorate.Core.StateMachine.Blobs.Manifests;

namespace Quorate.Server.Replication.Blobs;

/// <summary>The list of blobs.</summary>
internal sealed class BlobsTable : ITable<BlobManifest>
{
    public static string Name => "id";

    public static IReadOnlyDictionary<string, Func<BlobManifest, long?>> Figures { get; } = new Dictionary<string, Func<BlobManifest, long?>>
    {
        ["size"] = blob => blob.Size,
        ["chunks"] = blob => blob.Chunks.Count,
        ["modifiedAt"] = blob => blob.ModifiedAt.UnixMs,
    };

    public static string NameOf(BlobManifest item) => item.Id;

    public static IEnumerable<string?> TextsOf(BlobManifest item) => [item.Id];
}
