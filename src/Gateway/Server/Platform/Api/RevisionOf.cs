using Quorate.Core.StateMachine.Definitions;

namespace Quorate.Server.Platform.Api;

/// <summary>Metadata of endpoints whose thing can become another while people think: the revision that an approval is for.</summary>
/// <param name="Read">Takes the name that the path has, and the body. What it answers is compared as JSON.</param>
/// <param name="Token">Of a lock with that name: the fencing token with which it has to be held still when the command is carried out.</param>
internal sealed record RevisionOf(
    Func<ClusterState, string, string, object?> Read, Func<ClusterState, string, long?>? Token = null)
{
    /// <summary>The revision that <c>If-Match</c> would be compared with.</summary>
    /// <param name="commandOn">Makes the route's command for a name.</param>
    public static RevisionOf TargetOf(Func<string, Command> commandOn) =>
        new((state, name, _) => ConditionalChange.RevisionOf(state, commandOn(name)));
}

/// <summary>Metadata of endpoints whose body has credentials. An approval is stored and shown, so it must not contain that body.</summary>
/// <param name="Summarize">Returns the body without its credentials; null if the operation cannot require approval.</param>
internal sealed record HasSecrets(Func<string, string>? Summarize = null);

/// <summary>Metadata of endpoints that change objects of an attached system. An approver needs a grant on each of them.</summary>
/// <param name="Read">Takes the request and its body. It throws if the requester lacks a grant on one of the objects.</param>
internal sealed record ChangedObjects(Func<HttpContext, string, string[]> Read);
