using Microsoft.AspNetCore.Http;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Server.Replication.Blobs;

namespace Quorate.Gateway.Tests.Regions.Model;

/// <summary>A caller that uploads a blob in three parts. Each chunk's digest names the content that it belongs to.</summary>
internal sealed class ModelUploader(ModelRegion region, string id, ulong content)
{
    private const int Parts = 3;
    private const long Size = Parts * BlobLimits.ChunkBytes;

    private long? _number;
    private int _part;

    public bool HasCompleted { get; private set; }

    public static void AssertEachBlobIsOneUpload(ModelRegion region)
    {
        foreach (var blob in region.State.Blobs.Range(""))
        {
            Assert.Equal(Enumerable.Range(0, Parts).Select(part => ChunkOf(blob.Sha256.First, part)), blob.Chunks.All());
        }
    }

    /// <returns>False when the caller has finished or failed.</returns>
    public bool SendPart()
    {
        var request = Request();
        var match = UploadMatch.Of(region.State, id);
        if (request.IsFirst)
        {
            _number =
                Assert.IsType<BlobResult.UploadStarted>(region.Apply(new BlobUploadStart(id, Size, request.ContentType))).Number;
        }
        else if (match.Refuse(request) is not null)
        {
            var continues = match.Current is { } current && current.Number == _number && current.Received == request.Offset;
            Assert.False(continues, "A part that names the upload in progress must be accepted.");
            return false;
        }

        var number = region.State.Blobs.GetUpload(id)!.Number;
        Assert.IsType<BlobResult.UploadAt>(
            region.Apply(new BlobUploadAdvance(id, number, _part, ChunkList.Of([ChunkOf(content, _part)]))));
        _part++;
        if (_part == Parts)
        {
            Assert.IsType<BlobResult.Written>(region.Apply(new BlobUploadCommit(id, number, Size, new Digest(content, 0, 0, 0))));
            HasCompleted = true;
        }

        return !HasCompleted;
    }

    private static Digest ChunkOf(ulong content, int part) => new(content, (ulong)part, 1, 1);

    private UploadRequest Request()
    {
        var request = new DefaultHttpContext().Request;
        var from = _part * BlobLimits.ChunkBytes;
        request.Headers.ContentRange = $"bytes {from}-{from + BlobLimits.ChunkBytes - 1}/{Size}";
        if (_number is not null)
        {
            request.Headers[Headers.UploadId] = $"{_number}";
        }

        return UploadRequest.Read(request);
    }
}
