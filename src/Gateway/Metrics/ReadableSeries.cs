using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Net.Http.Headers;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Metrics;

/// <summary>Leaves out of a scrape the series of queues that the caller may not know of. The exporter collects once for all who ask at the same time, so its text is filtered.</summary>
internal static partial class ReadableSeries
{
    public static bool SeesSeriesOf(this Rights rights, string? queue) => rights.Reads(AccessAreas.Queues, queue) || rights.Reads(AccessAreas.Metrics, queue);

    public static void Narrow(EndpointBuilder endpoint)
    {
        var scrape = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = context => context.Rights().SeesSeriesOf(null) ? scrape(context) : FilterAsync(context, scrape);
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
        await context.Response.WriteAsync(OfQueue().Replace(
            Encoding.UTF8.GetString(whole.ToArray()), series => rights.SeesSeriesOf(Regex.Unescape(series.Groups["name"].Value)) ? series.Value : ""));
    }

    [GeneratedRegex("""^.*?[{,]queue="(?<name>(?:[^"\\\n]|\\.)*)".*\n""", RegexOptions.Multiline)]
    private static partial Regex OfQueue();
}
