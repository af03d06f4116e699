using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Quorate.Client;

/// <summary>The client's traces and metrics. They tell the kind of thing that was called, never its name.</summary>
public static class QuorateTelemetry
{
    /// <summary>For OpenTelemetry's <c>AddSource</c> and <c>AddMeter</c>.</summary>
    public const string Name = "Quorate.Client";

    internal static readonly ActivitySource Source = new(Name);

    private static readonly Meter Meter = new(Name);

    private static readonly Histogram<double> Duration = Meter.CreateHistogram<double>(
        "quorate.client.operation.duration", "s", "Duration of a call, including retries and waits.", tags: null,
        new() { HistogramBucketBoundaries = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 60] });

    internal static readonly Counter<long> Retries = Meter.CreateCounter<long>("quorate.client.retries", "{retry}", "Requests that were retried.");

    internal static async Task<HttpResponseMessage> ObserveAsync(HttpRequestMessage request, Func<Task<HttpResponseMessage>> send)
    {
        if (!Source.HasListeners() && !Duration.Enabled)
        {
            return await send();
        }

        var area = request.RequestUri!.AbsolutePath.Split('/') is ["", "api", _, var first, ..] ? first : "other";
        var tags = new TagList { { "quorate.area", area }, { "http.request.method", request.Method.Method } };
        using var activity = Source.StartActivity($"{request.Method} {area}", ActivityKind.Client);
        var began = Stopwatch.GetTimestamp();
        try
        {
            var response = await send();
            tags.Add("http.response.status_code", (int)response.StatusCode);

            // A lock that is held or a key that is missing is an answer.
            if ((int)response.StatusCode >= 500)
            {
                Fail(response.StatusCode.ToString("D"));
            }

            return response;
        }
        catch (Exception error)
        {
            Fail(error.GetType().FullName);
            throw;
        }
        finally
        {
            tags.Add("server.address", request.RequestUri.Host);
            tags.Add("server.port", request.RequestUri.Port);
            Duration.Record(Stopwatch.GetElapsedTime(began).TotalSeconds, tags);
            foreach (var (key, value) in tags)
            {
                activity?.SetTag(key, value);
            }
        }

        void Fail(string? type)
        {
            tags.Add("error.type", type);
            activity?.SetStatus(ActivityStatusCode.Error);
        }
    }
}
