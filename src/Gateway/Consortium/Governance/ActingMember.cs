namespace Quorate.Gateway.Consortium.Governance;

/// <summary>The member that signs a request's command: the gateway's own, or another that runs in its process.</summary>
internal sealed record ActingMember(ClusterClient Cluster)
{
    /// <param name="member">The request's field <c>member</c>. Null: the gateway's own.</param>
    /// <exception cref="InvalidArgumentException">The member runs elsewhere, is stopped, or has been removed.</exception>
    public static ActingMember Of(IConsortium consortium, string? member) => new(
        (member is null ? consortium.Cluster : consortium.View.ActsAs.Contains(member) ? consortium.ClusterOf(member) : null)
        ?? throw new InvalidArgumentException(
            "member", $"This gateway can act only as {string.Join(", ", consortium.View.ActsAs.DefaultIfEmpty("itself"))}, but 'member' is '{member}'."));

    /// <param name="guarded">The change that the command makes or votes for, if <see cref="QuorumGuard"/> is to check it.</param>
    public Execute<T> Executes<TResult, T>(Command command, Func<TResult, LeaseCalendar, T> view, Command? guarded = null)
        where TResult : CommandResult
        where T : class => Execute.By<TResult, T>((own, headers, context) => ExecuteAsync(command, guarded, own, headers, context), view);

    /// <summary>
    /// Whether a result is stored under the idempotency key or sequence number. If so, the state applies nothing: it returns
    /// the first result, or refuses a different command.
    /// </summary>
    public static bool HasResult(ClusterState state, WriteOptions options) =>
        (options.IdempotencyKey is { } key && state.Retries.Knows(key))
        || (options.Session is { } number && state.Sessions.Reply(number) is not null);

    private async Task<CommandResult> ExecuteAsync(Command command, Command? guarded, ClusterClient own, WriteHeaders headers, HttpContext context)
    {
        if (Cluster != own && headers.Options.Answered is not null)
        {
            throw new InvalidArgumentException(Headers.Receipt, $"{Headers.Receipt} cannot be combined with another member's name in 'member'.");
        }

        if (guarded is not null && !Cluster.Peek(state => HasResult(state, headers.Options)))
        {
            await QuorumGuard.RequireAsync(guarded, Cluster, context);
        }

        // The command can remove the caller's own member with its accounts. The caller still gets the response.
        Admission.Of(context)?.ChangesAccess = true;
        return await (Cluster == own ? own.ExecuteAsync(command, headers, context) : Cluster.ExecuteAsync(command, headers.Options, context.RequestAborted));
    }
}
