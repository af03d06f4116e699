using System.Globalization;
using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Live;

/// <summary>
/// The last event that a client has seen. A browser that reconnects sends it in a header, with the same URL as before.
/// </summary>
/// <param name="Version">Null if the client begins.</param>
/// <param name="Cluster">Null if the client sent only a version.</param>
/// <param name="HasClusterInIds">
/// Whether event ids have the form <c>version@cluster</c>. A version alone could be resumed in another cluster.
/// </param>
internal sealed record ResumePoint(long? Version, long? Cluster, bool HasClusterInIds) : IBindable<ResumePoint>
{
    private const string Header = "Last-Event-ID";
    private const string Field = "after";
    private const string IdsField = "eventIds";
    private const string VersionAlone = "version";

    /// <exception cref="InvalidArgumentException">It is no id of an event.</exception>
    public static ValueTask<ResumePoint?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var request = context.Request;
        var isHeader = request.Headers[Header].ToString().Length > 0;
        var field = isHeader ? Header : Field;
        var id = (isHeader ? request.Headers[Header] : request.Query[Field]).ToString();
        var position = id.Length > 0 ? Read(field, id) : null;
        var cluster = position?.Cluster ?? ReadCluster(request);
        var hasClusterInIds = QueryFilters.Word(context, IdsField, [VersionAlone, "cluster"]) != VersionAlone;
        return ValueTask.FromResult<ResumePoint?>(new ResumePoint(position?.Version, cluster, hasClusterInIds));
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(Field, ParameterLocation.Query,
            "The id of the last event received, to resume after it. Omit it to start with the current state.");
        yield return new ParameterDoc(Header, ParameterLocation.Header,
            "The id of the last event received, as browsers send it when reconnecting. Overrides `after`.");
        yield return new ParameterDoc(Headers.LastEventCluster, ParameterLocation.Header,
            "The `cluster` of the last event received. If the cluster was replaced since, the watch sends `missed` and a snapshot.")
        {
            Type = JsonSchemaType.Integer,
            Minimum = 0,
        };
        yield return new ParameterDoc(IdsField, ParameterLocation.Query,
            "The form of event ids: `cluster` (default) for `version@cluster`, or `version`. "
            + "A watch that resumes from a version alone cannot detect that the cluster was replaced.");
    }

    /// <summary>The position in the form of the hub's <c>resumeFrom</c>.</summary>
    public Dictionary<string, long> For(string topic)
    {
        var resumeFrom = new Dictionary<string, long>();
        if (Version is { } version)
        {
            resumeFrom[topic] = version;
        }

        if (Cluster is { } cluster)
        {
            resumeFrom[Topics.ClusterOf(topic)] = cluster;
        }

        return resumeFrom;
    }

    /// <returns>Null for <c>missed</c>, because only the snapshot that follows reaches its version.</returns>
    public IConvertible? IdOf(LiveMessage message)
    {
        if (message.Kind == LiveKinds.Missed)
        {
            return null;
        }

        if (HasClusterInIds && message.Cluster is { } cluster)
        {
            return new ClusterPosition(message.Version, cluster).ToString();
        }

        return message.Version;
    }

    private static long? ReadCluster(HttpRequest request)
    {
        var text = request.Headers[Headers.LastEventCluster].ToString();
        if (text.Length == 0)
        {
            return null;
        }

        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var cluster)
            ? cluster
            : throw new InvalidArgumentException(
                Headers.LastEventCluster, $"'{Headers.LastEventCluster}' must be the cluster of an event, but is '{text}'.");
    }

    private static ClusterPosition Read(string field, string id) => ClusterPosition.Parse(id)
        ?? throw new InvalidArgumentException(field, $"'{field}' must be the id of an event, but is '{id}'.");
}
