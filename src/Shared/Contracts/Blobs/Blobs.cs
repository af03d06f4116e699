namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Blobs = Api + "/blobs";
    public const string BlobTransfers = Api + "/blobs:transfers";

    public static string Blob(string id) => $"{Blobs}/{Segment(id)}";

    public static string BlobUpload(string id) => $"{Blob(id)}/upload";
}

/// <summary>A blob's metadata.</summary>
/// <param name="Size">The size in bytes.</param>
/// <param name="Sha256">The SHA-256 of the content as 64 hexadecimal digits. In quotes, it is the ETag.</param>
/// <param name="Chunks">The number of 1 MiB chunks. The last chunk may be smaller.</param>
/// <param name="ContentType">The media type given at upload and returned on download.</param>
/// <param name="Index">Log index of the commit.</param>
/// <param name="ContentEncoding">The content encoding, such as <c>gzip</c>; null if there is none.</param>
public sealed record BlobView(
    string Id, long Size, string Sha256, int Chunks, string ContentType, long Index, DateTimeOffset CreatedAt, DateTimeOffset ModifiedAt, string? ContentEncoding = null) : RegionalItem;

/// <summary>The result of a completed upload. The whole blob is now visible.</summary>
/// <param name="Created">True if the blob is new; false if it replaced an existing blob.</param>
public sealed record PutBlobResponse(string Id, long Size, string Sha256, int Chunks, long Index, bool Created);

/// <param name="Size">The size of the deleted blob in bytes.</param>
public sealed record DeleteBlobResponse(string Id, long Size);

/// <summary>An upload in progress. The bytes received are durable on a majority of nodes, but the blob is not visible yet.</summary>
/// <param name="Upload">The upload's number. Send it as <c>Upload-Id</c> with each further part.</param>
/// <param name="Size">The total size in bytes; null if the client did not specify it.</param>
/// <param name="Received">The number of durable bytes. Resume at this offset with <c>Content-Range: bytes {received}-…/{size}</c>.</param>
/// <param name="Chunks">The number of durable chunks.</param>
/// <param name="ChunkBytes">The chunk size in bytes (1 MiB).</param>
/// <param name="ExpiresAt">When the upload expires unless more data arrives.</param>
public sealed record BlobUploadView(
    string Id,
    long Upload,
    long? Size,
    long Received,
    int Chunks,
    int ChunkBytes,
    string ContentType,
    DateTimeOffset StartedAt,
    DateTimeOffset MovedAt,
    DateTimeOffset ExpiresAt);

/// <summary>Blob transfers in progress and each node's chunk storage.</summary>
/// <param name="Blobs">The number of blobs in the cluster.</param>
/// <param name="Bytes">The total size of all blobs in bytes.</param>
/// <param name="Items">Transfers: uploads of the whole cluster, downloads from this gateway, and the oldest 100 blobs that arrive from other regions.</param>
/// <param name="Nodes">The chunk storage of each node.</param>
/// <param name="Arriving">The number of blobs from other regions that are not yet readable here.</param>
/// <param name="FetchedFromRegions">Chunks that this gateway has fetched from other regions since it started.</param>
/// <param name="CorruptFromRegions">Chunks that arrived corrupt from other regions and were fetched again.</param>
public sealed record BlobStatus(
    DateTimeOffset At,
    long Blobs,
    long Bytes,
    IReadOnlyList<BlobTransfer> Items,
    IReadOnlyList<NodeBlobsView> Nodes,
    long Arriving = 0,
    long FetchedFromRegions = 0,
    long CorruptFromRegions = 0);

/// <param name="Kind">One of <see cref="BlobTransferKinds"/>.</param>
/// <param name="Size">The total size in bytes; null if unknown.</param>
/// <param name="Done">Bytes stored durably or sent so far.</param>
/// <param name="BytesPerSecond">The recent transfer rate through this gateway; null if the transfer is not active here.</param>
/// <param name="Paused">Whether the transfer is waiting: for the client to resume an upload, or for a region that has the blob.</param>
/// <param name="Region">The region that wrote an incoming blob; null for uploads and downloads.</param>
public sealed record BlobTransfer(
    string Id, string Kind, long? Size, long Done, double? BytesPerSecond, DateTimeOffset StartedAt, bool Paused, string? Region = null);

public static class BlobTransferKinds
{
    public const string Upload = "upload";
    public const string Download = "download";

    /// <summary>From another region.</summary>
    public const string Arrival = "arrival";
}

/// <summary>The chunk storage of one node. Event counts are since the node started.</summary>
/// <param name="Reachable">Whether the node responded. If false, the values are the last ones that it reported.</param>
/// <param name="Chunks">Chunks on the node's disk, including unreferenced ones. Recounted every minute.</param>
/// <param name="Missing">Required chunks that the node has yet to fetch from other nodes.</param>
/// <param name="Fetched">Chunks fetched from other nodes.</param>
/// <param name="Corrupt">Chunks found corrupt when read. Corrupt chunks are never served.</param>
/// <param name="Repaired">Corrupt chunks that were replaced with intact copies.</param>
/// <param name="Collected">Unreferenced chunks that were garbage-collected.</param>
public sealed record NodeBlobsView(
    string Node, bool Reachable, long Chunks, long Bytes, long Missing, long Fetched, long Corrupt, long Repaired, long Collected);
