namespace Quorate.Client;

/// <summary>The gateway answered with an error. Branch on <see cref="Code"/>, never on the text.</summary>
public sealed class QuorateException(Problem problem) : Exception(Describe(problem))
{
    /// <summary>Somebody else has to agree before the request is sent again: the gateway answered 202.</summary>
    public const string ApprovalNeeded = "approval_needed";

    /// <summary>A redirect removed the token, turned a write into a GET, or was not followed. The message names the new address.</summary>
    public const string Redirected = "redirected";

    public Problem Problem { get; } = problem;

    /// <summary>One of <see cref="ErrorCodes"/>, <see cref="ApprovalNeeded"/> or <see cref="Redirected"/>.</summary>
    public string Code => Problem.Code;

    /// <summary>The gateway has rejected a token that the client renews, so a later attempt can succeed.</summary>
    internal bool AwaitsNewToken { get; init; }

    /// <summary>A problem that no gateway has described, and so none has in its log.</summary>
    internal static Problem ProblemOf(int status, string title, string detail, string code) =>
        new(Type: "about:blank", title, status, detail, code, Field: null, TraceId: "");

    private static string Describe(Problem problem) => problem.Detail ?? problem.Title ?? problem.Code;
}
