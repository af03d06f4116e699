using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Gateway.Consortium.Governance;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Consortium.Anchoring;

/// <summary>Anchoring to an EVM chain. Methods that name <see cref="Anchorer"/> are not inlined, so that only a gateway that anchors loads it.</summary>
internal static class AnchoringFeature
{
    private static readonly ProblemKind ProofNotFound = new(
        ErrorCodes.AnchorProofNotFound, StatusCodes.Status404NotFound, "This gateway has no proof for the anchor");

    public static IServiceCollection AddAnchorProofs(this IServiceCollection services) => services.AddRoutes(routes => routes.MapGroup("")
        .WithTags(ConsortiumEndpoints.Tag).Needs(AccessAreas.Cluster, byName: false)
        .MapOperation(HttpMethods.Get, Routes.Anchors + "/{first}/{last}/{height}", GetAnchorProof, ConsortiumRoutes.Needed, ProofNotFound));

    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void AddAnchorer(this IServiceCollection services) =>
        services.AddSingleton<Anchorer>().AddHostedService(provider => provider.GetRequiredService<Anchorer>());

    /// <summary>
    /// Returns the proof that the anchor of the blocks <c>first</c> to <c>last</c> contains the header of the block <c>height</c>. Only a gateway that posts
    /// anchors has proofs. It does not query the EVM chain. Works without a quorum.
    /// </summary>
    private static Results<Ok<AnchorProofView>, ProblemResult> GetAnchorProof(
        NumberSegment first, NumberSegment last, NumberSegment height, HttpContext context)
    {
        if (context.Consortium().View.Anchoring is null)
        {
            return new ProblemResult(ProofNotFound, "This gateway does not post anchors. Request the proof from the gateway that does.");
        }

        return Prove(context, first.Value, last.Value, height.Value) is { } proof
            ? TypedResults.Ok(proof)
            : new ProblemResult(ProofNotFound, $"This gateway does not retain the header hashes of all blocks from {first.Value} to {last.Value}.");
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static AnchorProofView? Prove(HttpContext context, long first, long last, long height)
    {
        if (last < first || last - first >= Anchor.MaxBlocks || last == long.MaxValue)
        {
            throw new InvalidArgumentException("last", $"'last' must end a range of 1 to {Anchor.MaxBlocks} blocks that begins at 'first'.");
        }

        var position = height >= first && height <= last
            ? (int)(height - first)
            : throw new InvalidArgumentException("height", "'height' must be between 'first' and 'last'.");
        var headers = context.RequestServices.GetRequiredService<Anchorer>().Archive.Read(first, last).Headers;
        return headers.Length > last - first ? new($"{headers[position]}", [.. Anchor.PathOf(headers, position).Select(hash => $"{hash}")]) : null;
    }
}
