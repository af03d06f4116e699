using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Net.Http.Headers;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Metrics;

/// <summary>
/// Removes from a scrape the series of queues, locks and systems that the caller may not read. The exporter collects once for concurrent scrapes, so its
/// text is filtered.
/// </summary>
/// <remarks>The same pass adds the <see cref="DeprecatedSeries"/>.</remarks>
internal static partial class ReadableSeries
{
    private static readonly Dictionary<string, string> Areas = new()
    {
        ["queue"] = AccessAreas.Queues,
        ["lock"] = AccessAreas.Locks,
        ["system"] = AccessAreas.Systems,
        ["procedure"] = AccessAreas.Procedures,
        ["link"] = AccessAreas.Links,
        ["task_queue"] = AccessAreas.Workflows,
    };

    public static bool SeesSeriesOf(this Rights rights, string label, string? name) =>
        !Areas.TryGetValue(label, out var area) || rights.Reads(area, name) || rights.Reads(AccessAreas.Metrics, name);

    public static bool Sees(this Rights rights, SeriesSelector series) => series.Labels.All(label => rights.SeesSeriesOf(label.Key, label.Value));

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
        var text = DeprecatedSeries.AddTo(Encoding.UTF8.GetString(whole.GetBuffer(), 0, (int)whole.Length));
        await context.Response.WriteAsync(Areas.Keys.All(label => rights.SeesSeriesOf(label, null)) ? text : OfNamed().Replace(
            text, series => rights.SeesSeriesOf(series.Groups["label"].Value, Regex.Unescape(series.Groups["name"].Value)) ? series.Value : ""));
    }

    [GeneratedRegex("""^.*?[{,](?<label>queue|lock|link|system|procedure|task_queue)="(?<name>(?:[^"\\\n]|\\.)*)".*\n""", RegexOptions.Multiline)]
    private static partial Regex OfNamed();
}
