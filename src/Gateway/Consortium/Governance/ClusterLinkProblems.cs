using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Gateway.Consortium.Governance;

internal static class ClusterLinkProblems
{
    public static readonly ProblemKind NotFound = new(ErrorCodes.ClusterLinkNotFound, Status404NotFound, "The link does not exist");
    public static readonly ProblemKind Unavailable = new(ErrorCodes.ClusterLinkUnavailable, Status409Conflict, "The link is frozen, expired or closed");
    public static readonly ProblemKind Untrusted = new(ErrorCodes.ProofUntrusted, Status409Conflict, "The link does not trust the signers of the proof");

    public static ProblemResult NoLink => new(NotFound, "The link does not exist. List the links with 'quorate link list'.");

    public static ProblemResult NotFrozen => new(Untrusted, "The link was not frozen. A motion has dismissed the conflict, or its signers are not trusted.");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result is not ClusterLinkResult.Rejected { Error: var error } ? null
        : error switch
        {
            ClusterLinkError.NotFound => NoLink,
            ClusterLinkError.Frozen => new(Unavailable, "The link is frozen, because the peer signed conflicting headers. A motion must resume it."),
            ClusterLinkError.Expired => new(Unavailable, "The link has expired, because no proof arrived within the trust period. A motion must resume it."),
            ClusterLinkError.Closed => new(Unavailable, "The link is closed."),
            ClusterLinkError.InvalidProof => BadProof("The proof is corrupt, or a signature or hash in it is wrong."),
            ClusterLinkError.WrongLink => BadProof("The proof is not from the link's peer, or it was made for another link or cluster."),
            ClusterLinkError.TooManyTransfers =>
                ApiProblems.Overload("This member has used its share of the link's pending transfers. Check that a relay runs."),
            _ => new(Untrusted, "The peer's trusted members did not sign the proof. It is outdated or forged, or it omits a change of members."),
        };

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        ClusterLinkResult.Statement statement => new("link_statement", new { statement.Settled, statement.Received }),
        ClusterLinkResult.Accepted done => new("link_proof_accepted", ClusterLinkViews.ProgressOf(done)!),
        ClusterLinkResult.Froze froze => new("link_frozen", ClusterLinkViews.Of(froze.Conflict)),
        ClusterLinkResult.Escrowed escrowed => new("link_credit_escrowed", new { escrowed.Sequence }),
        _ => null,
    };

    private static ProblemResult BadProof(string detail) => new(ApiProblems.InvalidArgument, detail) { Field = "proof" };
}
