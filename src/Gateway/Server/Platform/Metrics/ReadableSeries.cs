using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Net.Http.Headers;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Metrics;

/// <summary>
/// Decides which series a caller may read, and removes the others from a scrape. The exporter collects once for concurrent scrapes, so its
/// text is filtered.
/// </summary>
/// <remarks>The same pass adds the gauges and counters, and each <see cref="IScrapeSection"/>.</remarks>
internal static partial class ReadableSeries
{
    private const string SystemLabel = SystemRights.SystemLabel;

    /// <summary>The labels whose value is a name in an area.</summary>
    private static readonly Dictionary<string, string> Areas = new()
    {
        ["queue"] = AccessAreas.Queues,
        ["lock"] = AccessAreas.Locks,
        [SystemLabel] = AccessAreas.Systems,
        ["procedure"] = AccessAreas.Procedures,
        ["link"] = AccessAreas.Links,
        ["election"] = AccessAreas.Elections,
        ["task_queue"] = AccessAreas.Workflows,
        ["workflow"] = AccessAreas.Workflows,
    };

    /// <summary>The labels that name something within the series' system.</summary>
    private static readonly HashSet<string> OfSystem = [SystemLabel, SystemRights.ObjectLabel, "reader", "server"];

    /// <summary>The labels whose values are fixed, or describe the cluster.</summary>
    private static readonly HashSet<string> Neutral =
    [
        "follower", "from", "gateway", "in", "kind", "layer", "le", "member", "node", "operation", "organization", "part", "region", "severity",
        "condition", "facet", "state", "status", "strategy", "to", "type",
    ];

    /// <summary>The metrics of the runtime and the web server. Their labels name no object.</summary>
    private static readonly string[] Frameworks = ["dotnet_", "kestrel_", "http_server_", "aspnetcore_", "signalr_", "target_info"];

    public static bool IsClassified(string label) => Areas.ContainsKey(label) || OfSystem.Contains(label) || Neutral.Contains(label);

    /// <summary>An account that may not read all areas sees a series only if all of its labels are classified.</summary>
    public static bool Sees(this Rights rights, SeriesSelector series)
    {
        if (rights.SeesAllSeries())
        {
            return true;
        }

        if (series.Labels.TryGetValue(SystemLabel, out var system))
        {
            return (rights.ReadsObjectOf(series) || rights.Reads(AccessAreas.Metrics, system))
                && series.Labels.All(label => OfSystem.Contains(label.Key) || rights.SeesLabel(label.Key, label.Value));
        }

        var isOfFramework = Array.Exists(Frameworks, prefix => series.Name.StartsWith(prefix, StringComparison.Ordinal));
        return rights.Reads(AccessAreas.Cluster, null) && !rights.CountsOtherTeams(series)
            && (isOfFramework || series.Labels.All(label => rights.SeesLabel(label.Key, label.Value)));
    }

    public static bool SeesAllSeries(this Rights rights) =>
        rights.Reads(AccessAreas.Cluster, null) && Areas.Keys.All(label => rights.SeesLabel(label, null));

    /// <summary>A grant on metrics shows only the names of areas that other series have as labels.</summary>
    public static bool SeesObjectOf(this Rights rights, HealthProblem problem)
    {
        var target = problem.Target;
        var isLabel = problem.Kind != ProblemKinds.Custom && Areas.ContainsValue(problem.Info.Area);
        return rights.Sees(problem)
            || (isLabel && rights.Reads(AccessAreas.Metrics, target.IsAttached ? target.System : target.Name))
            || (target.Series is { } series && rights.Reads(AccessAreas.Cluster, null) && rights.Sees(series));
    }

    public static void Narrow(EndpointBuilder endpoint)
    {
        var scrape = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = context => FilterAsync(context, scrape);
    }

    private static async Task FilterAsync(HttpContext context, RequestDelegate scrape)
    {
        var (body, rights, encodings) = (context.Response.Body, context.Rights(), context.Request.Headers.AcceptEncoding);
        using var whole = new MemoryStream();
        context.Request.Headers.Remove(HeaderNames.AcceptEncoding);
        context.Response.Body = whole;
        try
        {
            await scrape(context);
        }
        finally
        {
            (context.Response.Body, context.Request.Headers.AcceptEncoding) = (body, encodings);
        }

        context.Response.ContentLength = null;
        var text = Encoding.UTF8.GetString(whole.GetBuffer(), 0, (int)whole.Length);
        if (text.Length > 0)
        {
            var isOpenMetrics = context.Response.ContentType?.Contains("openmetrics") is true;
            var observed = context.RequestServices.GetRequiredService<QuorateMeter>().Scrape(isOpenMetrics);
            text = observed + text;
            var sections = context.RequestServices.GetServices<IScrapeSection>().Select(section => section.TextFor(rights));
            await context.Response.WriteAsync(string.Concat(sections));
        }

        await context.Response.WriteAsync(rights.SeesAllSeries() ? text : Sample().Replace(text, line => Readable(rights, line)));
    }

    /// <returns>Nothing for a hidden sample, or one that cannot be parsed.</returns>
    private static string Readable(Rights rights, Match line)
    {
        var values = line.Groups["value"].Captures.Select(value => Regex.Unescape(value.Value));
        var labels = line.Groups["label"].Captures.Zip(values, (label, value) => KeyValuePair.Create(label.Value, value));
        return line.Groups["name"].Success && rights.Sees(new SeriesSelector(line.Groups["name"].Value, labels)) ? line.Value : "";
    }

    /// <param name="name">Null for all values.</param>
    private static bool SeesLabel(this Rights rights, string label, string? name) => Areas.TryGetValue(label, out var area)
        ? rights.Reads(area, name) || rights.Reads(AccessAreas.Metrics, name)
        : Neutral.Contains(label);

    /// <summary>The number of problems of a kind includes the objects that a grant on a part of a system hides.</summary>
    private static bool CountsOtherTeams(this Rights rights, SeriesSelector series) =>
        series.Name == "quorate_problems" && series.Labels.TryGetValue("kind", out var kind)
        && (kind == ProblemKinds.Custom || ProblemKindInfo.Of(kind).IsAttached)
        && !rights.SeesLabel(SystemLabel, null) && rights.View.Grants.Any(grant => SystemRights.ObjectPrefixOf(grant) is not null);

    /// <summary>Matches every line that is not a comment.</summary>
    [GeneratedRegex("""^(?!#)(?:(?<name>[\w:]+)(?:\{(?:(?<label>\w+)="(?<value>(?:[^"\\\n]|\\.)*)",?)*\})? )?.+\n""", RegexOptions.Multiline)]
    private static partial Regex Sample();
}
