using Microsoft.AspNetCore.Mvc;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Ledger;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Links to other clusters. Motions open, resume and close them; see <see cref="ClusterLinkMotions"/>.</summary>
internal static class ClusterLinkEndpoints
{
    /// <summary>The largest proof in Base64, with room for the rest of the body.</summary>
    private const int MaxBodyBytes = ClusterLinkSubmit.MaxProofBytes / 2 * 3;

    private static readonly ParameterDoc Local = new(
        "local", ParameterLocation.Query, "Reads this gateway's replica, which may be slightly stale, instead of waiting for a block. Default false.")
    {
        Type = JsonSchemaType.Boolean,
    };

    public static void Map(IEndpointRouteBuilder routes)
    {
        var (needed, notFound) = (ConsortiumRoutes.Needed, ClusterLinkProblems.NotFound);
        var links = routes.MapGroup(Routes.ClusterLinks).WithTags(ConsortiumEndpoints.Tag).Needs(AccessAreas.Links);
        links.MapQuery("", ListClusterLinks, needed).NeedsPartOf(AccessAreas.Links).WithMetadata(Local);

        var link = links.MapGroup("/{name}");
        var large = new RequestSizeLimitAttribute(MaxBodyBytes);
        ProblemKind[] verifying = [needed, notFound, ClusterLinkProblems.Unavailable, ClusterLinkProblems.Untrusted];
        link.MapQuery("", GetClusterLink, needed, notFound).WithMetadata(Local);
        link.MapCommand(HttpMethods.Post, "/statements", CreateClusterLinkStatement, needed, notFound);
        link.MapCommand(HttpMethods.Post, "/inbox", SubmitClusterLinkStatement, verifying).WithMetadata(large);
        link.MapCommand(HttpMethods.Post, "/conflicts", ReportClusterLinkConflict, verifying).WithMetadata(large);
        link.MapCommand(
                HttpMethods.Post, "/transfers", TransferOverClusterLink, needed, notFound, ClusterLinkProblems.Unavailable,
                LedgerProblems.AccountNotFound, ApiProblems.InsufficientFunds, LedgerProblems.Overflow, LedgerProblems.Conflict)
            .NeedsPartOf(AccessAreas.Ledger);
    }

    /// <summary>Lists the links to other clusters that the caller may read, ordered by name.</summary>
    private static Query<Page<ClusterLinkView>> ListClusterLinks(HttpContext context) => Read(context, (state, view) => new Page<ClusterLinkView>(
        [.. state.ClusterLinks.All().Where(link => context.Rights().Reads(AccessAreas.Links, link.Name)).Select(view)], null));

    /// <summary>Returns this cluster's end of a link, with its state and lag.</summary>
    private static Query<ClusterLinkView> GetClusterLink(SegmentName name, HttpContext context) =>
        Read(context, (state, view) => state.ClusterLinks.Get(name.Value) is { } link ? view(link) : null);

    /// <summary>
    /// Numbers the next messages of the source queue, and proves all pending packets and acknowledgements. A relay submits the response to the peer's inbox.
    /// Repeating the request is safe, so an idempotency key is not stored.
    /// </summary>
    private static Execute<ClusterLinkStatement> CreateClusterLinkStatement(SegmentName name, ClusterLinkStatementRequest? request, HttpContext context)
    {
        context.Consortium();
        if (request?.AfterHeight < 0)
        {
            throw new InvalidArgumentException("afterHeight", "'afterHeight' must not be negative.");
        }

        byte[] proof = [];
        return Execute.By(
            async (cluster, headers, _) =>
            {
                var options = headers.Options with { IdempotencyKey = null };
                var (result, number) = await cluster.RequestAsync(new ClusterLinkPoll(name.Value), options, context.RequestAborted);
                if (result is ClusterLinkResult.Statement statement)
                {
                    proof = await ClusterLinkProofs.ProveAsync(cluster, number, statement, request?.AfterHeight ?? 0, context.RequestAborted);
                }

                return result;
            },
            (ClusterLinkResult.Statement _, LeaseCalendar _) => new ClusterLinkStatement(Convert.ToBase64String(proof)));
    }

    /// <summary>Verifies a statement of the peer, delivers its new packets in order, and applies its acknowledgements. Repeating it has no effect.</summary>
    private static Execute<ClusterLinkProgress> SubmitClusterLinkStatement(SegmentName name, ClusterLinkStatement request, HttpContext context)
    {
        context.Consortium();
        var bytes = new byte[request.Proof?.Length ?? 0];
        return Convert.TryFromBase64String(request.Proof ?? "", bytes, out var length) && length is > 0 and <= ClusterLinkSubmit.MaxProofBytes
            ? Execute.Command(new ClusterLinkSubmit(name.Value, bytes.AsMemory(0, length)), (ClusterLinkResult result) => ClusterLinkViews.ProgressOf(result))
            : throw new InvalidArgumentException("proof", $"'proof' must be 1 to {ClusterLinkSubmit.MaxProofBytes} bytes in Base64.");
    }

    /// <summary>Freezes a link with two receipts of the peer that have different headers of one height.</summary>
    private static Execute<ClusterLinkConflict> ReportClusterLinkConflict(SegmentName name, ClusterLinkConflictRequest request, HttpContext context)
    {
        context.Consortium();
        return Execute.By(
            async (cluster, headers, _) =>
            {
                var link = await cluster.ReadAsync(state => state.ClusterLinks.Get(name.Value), context.RequestAborted);
                if (link is null)
                {
                    return new ClusterLinkResult.Rejected(ClusterLinkError.NotFound);
                }

                // One proof has a limited number of member changes, so the link may need several to reach the conflict.
                for (var height = link.Trust.Height; ;)
                {
                    var submit = new ClusterLinkSubmit(name.Value, ClusterLinkProofs.OfConflict(request, link.Peer, height));
                    switch (await cluster.ExecuteAsync(submit, headers.Options with { IdempotencyKey = null, Session = null }, context.RequestAborted))
                    {
                        case ClusterLinkResult.Accepted accepted when accepted.Height > height:
                            height = accepted.Height;
                            break;
                        case ClusterLinkResult.Accepted or ClusterLinkResult.Rejected { Error: ClusterLinkError.Untrusted }:
                            throw new RefusedRequestException(ClusterLinkProblems.NotFrozen);
                        case var result:
                            return result;
                    }
                }
            },
            (ClusterLinkResult.Froze froze, LeaseCalendar _) => ClusterLinkViews.Of(froze.Conflict));
    }

    /// <summary>
    /// Moves credit into the link's escrow, for an account in the peer. It is refunded if the peer rejects it. The caller needs permission to write the
    /// debited account.
    /// </summary>
    private static Execute<ClusterLinkTransferResponse> TransferOverClusterLink(SegmentName name, ClusterLinkTransferRequest request, HttpContext context)
    {
        var (id, from, to) = (Names.Require("id", request.Id), Names.Require("from", request.From), Names.Require("to", request.To));
        context.Rights().Require(AccessAreas.Ledger, AccessLevels.Write, from);
        context.Consortium();
        return Execute.Command(
            new ClusterLinkTransfer(name.Value, id, from, to, LedgerRequests.OptionalAmount("amount", request.Amount)!.Value),
            (ClusterLinkResult.Escrowed escrowed) => new ClusterLinkTransferResponse(id, escrowed.Sequence));
    }

    /// <summary>A linearizable read costs a block. A local one is offered only while the replica follows a quorum, so that a relay fails over.</summary>
    private static Query<T> Read<T>(HttpContext context, Func<ClusterState, Func<ClusterLink, ClusterLinkView>, T?> read)
        where T : class
    {
        var (consortium, time) = (context.Consortium(), context.RequestServices.GetRequiredService<TimeProvider>());
        var isLocal = QueryFilters.Word(context, Local.Name, ["true", "false"]) == "true" && consortium.View.HasQuorum;
        var hash = ClusterLinkProofs.GenesisHashOf(consortium.Cluster);
        return new(async (cluster, cancel) =>
            ((isLocal && cluster.HasCaughtUp ? cluster.Peek(Find) : null) ?? await cluster.ReadAsync(Find, cancel)) is { } found
                ? Answer.Of(found)
                : new Refusal(ClusterLinkProblems.NoLink));

        T? Find(ClusterState state) => read(state, link => ClusterLinkViews.Of(link, state, time.GetUtcNow()) with { Cluster = hash });
    }
}
