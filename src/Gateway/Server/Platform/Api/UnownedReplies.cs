using Quorate.Core.StateMachine.Access;

namespace Quorate.Server.Platform.Api;

/// <summary>
/// Finds responses that were stored under an <c>Idempotency-Key</c> before sign-in was on. They belong to no account, so any caller's retry gets them.
/// </summary>
/// <remarks>
/// An account's responses are stored under <c>key@account</c>, and a caller may send exactly that text as its own key. A key that contains <c>@</c> therefore
/// counts as unowned only if no account can have stored it. In doubt it does not: the request runs again instead of revealing another caller's response.
/// </remarks>
internal static class UnownedReplies
{
    /// <summary>The first account, which can sign in before the cluster stores any account.</summary>
    public const string Administrator = "admin";

    /// <summary>Whether a request must be sent with its bare key to get its first response.</summary>
    /// <param name="ownKey">The key in the caller's own namespace, which has priority.</param>
    public static async ValueTask<bool> HasAsync(ClusterClient cluster, string key, string ownKey, CancellationToken cancel)
    {
        // A mirror that has an account has also applied what was written before sign-in. Any other mirror may be behind.
        return cluster.Peek(state => state.Access.All(AccessKind.Account).Any() ? Has(state) : (bool?)null) ?? await cluster.ReadAsync(Has, cancel);

        bool Has(ClusterState state) => state.Retries.Get(key) is { } reply && state.Retries.Get(ownKey) is null && IsUnowned(key, reply.Index, state);
    }

    private static bool IsUnowned(string key, long index, ClusterState state)
    {
        if (!key.Contains(Owner.Mark, StringComparison.Ordinal))
        {
            return true;
        }

        // Accounts of an identity provider, which are written provider/subject, are never stored.
        var account = key[(key.LastIndexOf(Owner.Mark) + 1)..];
        if (account == Administrator || account.Contains('/', StringComparison.Ordinal))
        {
            return false;
        }

        // A response has no wall-clock time, but it is older than the next term, and an upgrade starts a term.
        return state.Terms.All().FirstOrDefault(term => term.Index > index) is { } next
            && state.Access.All(AccessKind.Account).All(each => each.CreatedAt.Value >= next.From.Value);
    }
}
