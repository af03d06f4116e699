using System.Diagnostics;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Metrics;

/// <summary>Which calls of the .NET client a trace shows as errors.</summary>
public sealed class ClientTraceTests
{
    [Theory]
    [InlineData(404, null, ActivityStatusCode.Unset)]
    [InlineData(500, "500", ActivityStatusCode.Error)]
    public async Task Response_IsAnError_OnlyIfTheServerFailed(int status, string? errorType, ActivityStatusCode expected)
    {
        using var gateway = new StubHttpServer((context, _) =>
        {
            context.Response.StatusCode = status;
            return "{}";
        });

        var span = await TraceAsync(new(gateway.Url));

        Assert.Equal("GET kv", span.DisplayName);
        Assert.Equal(expected, span.Status);
        Assert.Equal(errorType, span.GetTagItem("error.type"));
        Assert.Equal(status, span.GetTagItem("http.response.status_code"));
    }

    [Fact]
    public async Task UnreachableGateway_IsAnError_WithTheExceptionsType()
    {
        var span = await TraceAsync(new($"http://127.0.0.1:{FreePort.Next()}"));

        Assert.Equal(ActivityStatusCode.Error, span.Status);
        Assert.Equal(typeof(HttpRequestException).FullName, span.GetTagItem("error.type"));
    }

    private static async Task<Activity> TraceAsync(Uri gateway)
    {
        var spans = new List<Activity>();
        using var parent = new Activity("test").Start();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == QuorateTelemetry.Name,
            Sample = SampleOwnTrace,
            ActivityStopped = spans.Add,
        };
        ActivitySource.AddActivityListener(listener);
        var handler = new FailoverHandler([gateway]) { Patience = TimeSpan.Zero, InnerHandler = new SocketsHttpHandler() };
        using var http = new HttpClient(handler) { BaseAddress = gateway };

        await Assert.ThrowsAnyAsync<Exception>(() => new QuorateClient(http).GetKeyAsync("name"));

        return Assert.Single(spans);

        // A listener sees the calls of all concurrent tests.
        ActivitySamplingResult SampleOwnTrace(ref ActivityCreationOptions<ActivityContext> options) =>
            options.Parent.TraceId == parent.TraceId ? ActivitySamplingResult.AllData : ActivitySamplingResult.None;
    }
}
