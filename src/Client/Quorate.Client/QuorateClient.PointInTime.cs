namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>The point in time that this client reads; null for the present.</summary>
    public DateTimeOffset? PointInTime { get; private set; }

    /// <summary>
    /// A client for which <see cref="ListSystemRowsAsync"/>, <see cref="GetFacetSummaryAsync"/> and <see cref="GetOverviewAsync"/> return archived data.
    /// They throw <see cref="QuorateException"/> with <c>not_archived</c> if that time was not recorded.
    /// </summary>
    /// <remarks>Every other request throws <see cref="InvalidOperationException"/> and is not sent.</remarks>
    /// <param name="time">Null for the present.</param>
    public QuorateClient AsOf(DateTimeOffset? time) => Copy(copy => copy.PointInTime = time);

    private static Uri Archived(HttpRequestMessage request, DateTimeOffset time)
    {
        var address = request.RequestUri!.OriginalString;
        var path = address.Split('?')[0];
        var isArchived = path is Routes.Overview or Routes.FacetSummary || SystemFacets.All.Any(facet => path == Routes.SystemRows(facet));
        return isArchived && !address.Split('?', '&').Any(parameter => parameter.StartsWith("at=", StringComparison.Ordinal))
            ? new Uri(WithQuery(address, ("at", Text(time))), UriKind.Relative)
            : throw new InvalidOperationException($"A client with a point in time cannot send {request.Method} {address}.");
    }
}
