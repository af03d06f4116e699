namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Returns the grouped problems and six panels of all regions. Use <see cref="In"/> to select one region.</summary>
    /// <param name="system">The name of one system; null for all.</param>
    /// <param name="at">A point in time in the past; null for now.</param>
    /// <exception cref="QuorateException"><c>not_archived</c>: no gateway recorded that time.</exception>
    public Task<OverviewView> GetOverviewAsync(string? system = null, DateTimeOffset? at = null, CancellationToken cancellation = default) =>
        GetAsync<OverviewView>(WithQuery(Routes.Overview, ("system", system), ("at", Text(at))), cancellation);
}
