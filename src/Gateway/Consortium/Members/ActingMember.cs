namespace Quorate.Gateway.Consortium;

/// <summary>The member that signs a request's command: the gateway's own, or another that runs in its process.</summary>
internal sealed record ActingMember(ClusterClient Cluster)
{
    /// <param name="member">The request's field <c>member</c>. Null: the gateway's own.</param>
    /// <exception cref="InvalidArgumentException">The member runs elsewhere, is stopped, or has been removed.</exception>
    public static ActingMember Of(IConsortium consortium, string? member) => new(
        (member is null ? consortium.Cluster : consortium.View.ActsAs.Contains(member) ? consortium.ClusterOf(member) : null)
        ?? throw new InvalidArgumentException(
            "member", $"This gateway can act only as {string.Join(", ", consortium.View.ActsAs.DefaultIfEmpty("itself"))}, but 'member' is '{member}'."));

    public Execute<T> Executes<TResult, T>(Command command, Func<TResult, LeaseCalendar, T> view)
        where TResult : CommandResult
        where T : class => Execute.By<TResult, T>(
            (own, headers, context) => Cluster == own ? own.ExecuteAsync(command, headers, context)
                : headers.Options.Answered is null ? Cluster.ExecuteAsync(command, headers.Options, context.RequestAborted)
                : throw new InvalidArgumentException(Headers.Receipt, $"{Headers.Receipt} cannot be combined with another member's name in 'member'."),
            view);
}
