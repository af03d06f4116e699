using System.Runtime.InteropServices;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Transactions;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Primitives.Proposals;

/// <summary>Changes that named voters decide about.</summary>
internal static class ProposalEndpoints
{
    private const string Waiting = "waiting";

    private static readonly ProblemKind Conflict = new(ErrorCodes.ProposalConflict, Status409Conflict, "The proposal's state does not allow this operation");
    private static readonly ParameterDoc WaitingDoc = new(Waiting, ParameterLocation.Query,
        "If true, returns only proposals that await the caller's vote.") { Type = JsonSchemaType.Boolean };

    public static void Map(IEndpointRouteBuilder routes)
    {
        var proposals = routes.MapGroup(Routes.Proposals)
            .WithTag("Proposals", "Change proposals: transactions that are executed when enough voters approve them.")
            .NeedsAccount();
        proposals.MapQuery("", ListProposals).WithMetadata(WaitingDoc);
        proposals.MapCommand(HttpMethods.Post, "", Propose).NeedsPartOf(AccessAreas.Proposals)
            .AcceptsBack(OperationInput.Returned);

        var one = proposals.MapGroup("/{id}").CatchesUp();
        one.MapQuery("", GetProposal, ApprovalProblems.NotFound);
        one.MapCommand(HttpMethods.Post, "/vote", VoteOnProposal, ApprovalProblems.NotFound, Conflict);
        one.MapCommand(HttpMethods.Post, "/commit", CommitProposal, ApprovalProblems.NotFound, Conflict);
        one.MapCommand(HttpMethods.Post, "/withdraw", WithdrawProposal, ApprovalProblems.NotFound, Conflict);
    }

    public static ProblemResult? ProblemOf(CommandResult result, LeaseCalendar calendar) => result is ApprovalResult.Conflict { Status: var status }
        ? new(Conflict, $"The proposal is {WordOf(status)}. A vote cannot be changed, a commit requires the quorum, and an ended proposal cannot be changed.")
        : null;

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result is ApprovalResult.Stands stands ? new("proposal_stands", ResponseOf(stands)) : null;

    /// <summary>Lists the change proposals that the caller created, is a voter on, or whose subject the caller may read.</summary>
    private static Query<Page<ProposalView>> ListProposals(TableQuery<Approval, ProposalsTable> query, HttpContext context)
    {
        var waiting = QueryFilters.Word(context, Waiting, ["true", "false"]) == "true";
        return query.Answer(
            (state, _, after) => state.Approvals.Proposals(Cursor.IdOf(after)).Where(each => Sees(context, each, state) && (!waiting || MayVoteAs(context, each).Any())),
            (each, calendar) => ViewOf(each, calendar, context));
    }

    /// <summary>Returns a change proposal with its votes and outcome.</summary>
    private static Query<ProposalView> GetProposal(NumberSegment id, HttpContext context) =>
        Query.Of(state => Find(state, id, context), (found, calendar) => ViewOf(found, calendar, context), new ApprovalResult.NotFound());

    /// <summary>
    /// Creates an immutable change proposal. The cluster stores the change and executes it once if enough voters approve it before it expires.
    /// </summary>
    private static Execute<ProposalResponse> Propose(ProposalBody body) => Run(body.Command);

    /// <summary>Votes for or against a change proposal. A vote is final. Repeating the same vote has no effect.</summary>
    private static Execute<ProposalResponse> VoteOnProposal(NumberSegment id, VoteRequest request, ClusterClient cluster, HttpContext context)
    {
        var agrees = request.Agrees ?? throw new InvalidArgumentException("agrees", "'agrees' must be true or false.");
        var voter = context.Caller()?.Person ?? Names.Require("voter", request.Voter);
        if ((request.Voter ?? voter) != voter)
        {
            throw new RefusedRequestException(new ProblemResult(AccessProblems.NotAllowed, $"You can vote only as yourself, '{voter}'.") { Field = "voter" });
        }

        var proposal = Require(id, cluster, context);
        if (agrees)
        {
            RequireProposersRights(proposal, context);
        }

        return Run(new ApprovalVote(proposal.Id, voter, agrees));
    }

    /// <summary>Executes a change proposal that has enough approvals. The caller must be the proposer or have <c>manage</c> access to its subject.</summary>
    private static Execute<ProposalResponse> CommitProposal(NumberSegment id, ClusterClient cluster, HttpContext context) => Close(id, commits: true, cluster, context);

    /// <summary>Cancels an open change proposal. The caller must be the proposer or have <c>manage</c> access to its subject.</summary>
    private static Execute<ProposalResponse> WithdrawProposal(NumberSegment id, ClusterClient cluster, HttpContext context) => Close(id, commits: false, cluster, context);

    private static Execute<ProposalResponse> Close(NumberSegment id, bool commits, ClusterClient cluster, HttpContext context)
    {
        var proposal = Require(id, cluster, context);
        if (!IsOwn(proposal, context) || proposal.Account != context.Caller()?.Person)
        {
            context.Rights().Require(AccessAreas.Proposals, AccessLevels.Manage, cluster.Peek(state => NameOf(proposal, state)));
        }

        if (commits)
        {
            RequireProposersRights(proposal, context);
        }

        return Run(new ProposalClose(proposal.Id, commits));
    }

    /// <summary>
    /// A change is carried out with the rights of who proposed it, so it goes on only while he has them. Those of somebody from a provider, or from another region, are known when he asks himself.
    /// </summary>
    /// <exception cref="RefusedRequestException">He has lost them.</exception>
    private static void RequireProposersRights(Approval proposal, HttpContext context)
    {
        // Another member checks the rights of its own accounts.
        if (context.Caller() is not { } caller || proposal.Proposal!.Change.IsEmpty || !IsOwn(proposal, context))
        {
            return;
        }

        var content = ContentOf(proposal);
        var rights = proposal.Account == caller.Person ? caller.Rights : content.IsFromElsewhere ? null : context.RequestServices.GetRequiredService<AccessDirectory>().RightsOf(proposal.Account);
        if (rights is null)
        {
            return;
        }

        try
        {
            TransactionBody.Parse(new(JsonMarshal.GetRawUtf8Value(content.Change!.Value).ToArray()), context, rights);
        }
        catch (RefusedRequestException)
        {
            throw new RefusedRequestException(new ProblemResult(AccessProblems.NotAllowed,
                $"The proposer '{proposal.Account}' no longer has permission to make this change. A user with that permission can propose it again."));
        }
    }

    private static ProposalContent ContentOf(Approval proposal)
    {
        try
        {
            return JsonSerializer.Deserialize<ProposalContent>(proposal.Content.Span, ContractJson.Options)!;
        }
        catch (JsonException) when (proposal.Member is not null)
        {
            // Another member's gateway can store any object.
            return new(null, Payloads.ViewOf(proposal.Content));
        }
    }

    /// <summary>Null outside of Byzantine mode.</summary>
    private static string? MemberOf(HttpContext context) => context.RequestServices.GetRequiredService<ClusterClient>().Member;

    private static bool IsOwn(Approval proposal, HttpContext context) => proposal.Member is null || proposal.Member == MemberOf(context);

    /// <summary>What rights are judged by. The subject of a workflow's approval is <c>workflow/run/step</c>, each of which may have slashes: it belongs to whom the workflow does.</summary>
    private static string NameOf(Approval proposal, ClusterState state)
    {
        var subject = proposal.Subject;
        int[] slashes = proposal.Account.Length > 0 ? [] : [.. subject.Index().Where(each => each.Item == '/').Select(each => each.Index)];
        var runs =
            from first in slashes
            let workflow = subject[..first]
            where state.Workflows.Get(workflow) is not null
            from second in slashes
            where first < second
            select state.Workflows.GetRun(workflow, subject[(first + 1)..second]);

        // Once the run or its workflow is deleted, the shortest name that the workflow can have had.
        return runs.FirstOrDefault(run => run?.Steps.Any(step => step.Proposal == proposal.Id) == true)?.Workflow.Name ?? (slashes is [var slash, ..] ? subject[..slash] : subject);
    }

    private static Execute<ProposalResponse> Run(Command command) => Execute.Command(command, (ApprovalResult.Stands stands) => ResponseOf(stands));

    private static Approval Require(NumberSegment id, ClusterClient cluster, HttpContext context) =>
        cluster.Peek(state => Find(state, id, context)) ?? throw new RefusedRequestException(ApprovalProblems.Gone);

    private static Approval? Find(ClusterState state, NumberSegment id, HttpContext context) => state.Approvals.GetProposal(id.Value) is { } found && Sees(context, found, state) ? found : null;

    public static bool Sees(HttpContext context, Approval proposal, ClusterState state) =>
        context.Rights().Reads(AccessAreas.Proposals, NameOf(proposal, state))
        || (context.Caller()?.Person is { } person
            && (proposal.VoterFor(state.LocalMember, person) is not null || (proposal.Account == person && proposal.Member == state.LocalMember)));

    private static IEnumerable<string> MayVoteAs(HttpContext context, Approval approval) => approval.Proposal is { Status: ProposalStatus.Pending } proposal
        ? (context.Caller() is { } caller ? [caller.Person] : approval.Voters.Select(voter => approval.Member is null ? voter : voter.Split("::", 2)[^1]))
            .Distinct()
            .Where(person => approval.VoterFor(MemberOf(context), person) is { } voter && !approval.Agreed.Contains(voter) && !proposal.Refused.Contains(voter))
        : [];

    private static string WordOf(ProposalStatus status) => status.ToString().ToLowerInvariant();

    private static ProposalResponse ResponseOf(ApprovalResult.Stands stands) => new(stands.Id, WordOf(stands.Status), stands.Missing);

    private static ProposalView ViewOf(Approval approval, LeaseCalendar calendar, HttpContext context)
    {
        var (proposal, isOfWorkflow) = (approval.Proposal!, approval.Account.Length == 0);
        var content = isOfWorkflow ? new(null, Payloads.ViewOf(approval.Content)) : ContentOf(approval);
        var proposer = isOfWorkflow ? null : AuditContexts.ActorOf(IsOwn(approval, context) ? null : approval.Member, approval.Account);
        var error = proposal.Refusal switch
        {
            null => null,
            CommandResult.TransactionDone => "A condition of the change no longer held.",

            // The code alone: the details may tell what a voter is not allowed to read.
            var refusal => $"The change was rejected: {context.RequestServices.GetRequiredService<ResultViews>().WordOf(refusal, calendar)}.",
        };
        return new(
            approval.Id, approval.Subject, WordOf(proposal.Status), proposer, approval.Reason, content.Change, content.Payload,
            approval.Voters, approval.Quorum,
            approval.Agreed, proposal.Refused, Times.Of(approval.CreatedAt), proposal.IsOpen ? Times.Of(approval.ExpiresAt, calendar) : null, error, [.. MayVoteAs(context, approval)]);
    }

    private sealed class ProposalsTable : ITable<Approval>
    {
        public static string Name => "id";

        public static bool HasPrefix => false;

        public static IReadOnlyDictionary<string, Func<Approval, long?>> Figures { get; } = new Dictionary<string, Func<Approval, long?>> { ["createdAt"] = each => each.CreatedAt.UnixMs };

        public static string NameOf(Approval item) => item.Id.ToString("D19", CultureInfo.InvariantCulture);

        public static IEnumerable<string?> TextsOf(Approval item) => [item.Subject, item.Account, WordOf(item.Proposal!.Status), .. item.Voters];
    }
}
