using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Net.Http.Headers;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Metrics;

/// <summary>Leaves out of a scrape the series of queues and systems that the caller may not know of. The exporter collects once for all who ask at the same time, so its text is filtered.</summary>
internal static partial class ReadableSeries
{
    public static bool SeesSeriesOf(this Rights rights, string label, string? name) =>
        label is not ("queue" or "system") || rights.Reads(label == "queue" ? AccessAreas.Queues : AccessAreas.Systems, name) || rights.Reads(AccessAreas.Metrics, name);

    public static void Narrow(EndpointBuilder endpoint)
    {
        var scrape = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = context => context.Rights().SeesSeriesOf("queue", null) && context.Rights().SeesSeriesOf("system", null) ? scrape(context) : FilterAsync(context, scrape);
    }

    private static async Task FilterAsync(HttpContext context, RequestDelegate scrape)
    {
        var (body, rights) = (context.Response.Body, context.Rights());
        using var whole = new MemoryStream();
        context.Request.Headers.Remove(HeaderNames.AcceptEncoding);
        context.Response.Body = whole;
        try
        {
            await scrape(context);
        }
        finally
        {
            context.Response.Body = body;
        }

        context.Response.ContentLength = null;
        await context.Response.WriteAsync(OfNamed().Replace(
            Encoding.UTF8.GetString(whole.ToArray()), series => rights.SeesSeriesOf(series.Groups["label"].Value, Regex.Unescape(series.Groups["name"].Value)) ? series.Value : ""));
    }

    [GeneratedRegex("""^.*?[{,](?<label>queue|system)="(?<name>(?:[^"\\\n]|\\.)*)".*\n""", RegexOptions.Multiline)]
    private static partial Regex OfNamed();
}
