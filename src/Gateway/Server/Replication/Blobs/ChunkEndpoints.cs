using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Replication.Blobs;

/// <summary>Chunks of blobs for those who keep copies: followers, and other regions.</summary>
internal static class ChunkEndpoints
{
    private const int MaxAsked = 1000;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var chunks = routes.MapGroup("").WithTags("Replication").Needs(AccessAreas.Everything, AccessLevels.Read);
        chunks.MapOperation(HttpMethods.Post, Routes.HasChunks, HasChunks, ApiProblems.InvalidArgument)
            .WithMetadata(new ChangesNothing());
        chunks.MapOperation(HttpMethods.Get, Routes.Chunks + "/{chunk}", GetChunk, ApiProblems.InvalidArgument, ApiProblems.NotFound)
            .Produces<Stream>(StatusCodes.Status200OK, "application/octet-stream");
    }

    /// <summary>Checks which of the given blob chunks are available on at least one node of this cluster.</summary>
    private static async Task<Ok<HasChunksResponse>> HasChunks(HasChunksRequest request, RegionBlobs blobs, CancellationToken cancel)
    {
        if (request.Chunks is not { Count: <= MaxAsked })
        {
            throw new InvalidArgumentException("chunks", $"'chunks' must list at most {MaxAsked} chunks.");
        }

        return TypedResults.Ok(new HasChunksResponse(await blobs.Replicas.HasAsync([.. request.Chunks.Select(chunk => Parse("chunks", chunk))], cancel)));
    }

    /// <summary>Downloads a blob chunk by its SHA-256 from any node that has an intact copy.</summary>
    private static async Task<IResult> GetChunk(SegmentName chunk, RegionBlobs blobs, ChunkBuffers buffers, HttpResponse response, CancellationToken cancel)
    {
        var digest = Parse("chunk", chunk.Value);
        var buffer = buffers.Rent();
        try
        {
            if (await blobs.Replicas.FetchAsync(digest, buffer.Whole, cancel) is not { } length)
            {
                return new ProblemResult(ApiProblems.NotFound, "No reachable node has an intact copy of this chunk.");
            }

            response.ContentType = "application/octet-stream";
            response.ContentLength = length;
            await response.Body.WriteAsync(buffer.Whole[..length], cancel);
            return Results.Empty;
        }
        finally
        {
            buffer.Release();
        }
    }

    private static Digest Parse(string field, string hex) => Digest.TryParse(hex, out var digest)
        ? digest
        : throw new InvalidArgumentException(field, $"'{field}' must be the SHA-256 of a chunk, 64 hexadecimal digits, but is '{hex}'.");
}
