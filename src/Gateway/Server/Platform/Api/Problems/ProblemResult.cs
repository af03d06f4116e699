using System.Diagnostics;
using System.Text.Json.Serialization;
using Microsoft.Net.Http.Headers;

namespace Quorate.Server.Platform.Api.Problems;

/// <summary>An error as it is answered: problem details (RFC 9457) with the members of <see cref="Problem"/>.</summary>
/// <param name="kind">Decides code, status, type and title.</param>
/// <param name="detail">What happened, to which thing, and what to do.</param>
internal sealed class ProblemResult(ProblemKind kind, string detail) : IResult, IStatusCodeHttpResult
{
    public const string ContentType = "application/problem+json";

    private static readonly JsonSerializerOptions Json = new(ApiJson.Options)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    public ProblemKind Kind { get; } = kind;

    public string Detail { get; } = detail;

    /// <summary>The request field, header or parameter that is wrong.</summary>
    public string? Field { get; init; }

    /// <summary>When a retry makes sense, in milliseconds; also answered in whole seconds as <c>Retry-After</c>.</summary>
    public int? RetryAfterMs { get; init; }

    public Dictionary<string, JsonElement> Extensions { get; } = [];

    int? IStatusCodeHttpResult.StatusCode => Kind.Status;

    /// <summary>Adds a member of its own to the problem.</summary>
    public ProblemResult With<T>(string name, T value)
    {
        Extensions[name] = JsonSerializer.SerializeToElement(value, ApiJson.Options);
        return this;
    }

    /// <summary>What finds the request in the log: the trace that its client says it belongs to (W3C Trace Context), or the connection and the request's number on it.</summary>
    public static string TraceIdOf(HttpContext context) =>
        ActivityContext.TryParse(context.Request.Headers.TraceParent, null, out var trace) ? trace.TraceId.ToHexString() : context.TraceIdentifier;

    public Task ExecuteAsync(HttpContext context)
    {
        var response = context.Response;
        response.StatusCode = Kind.Status;
        context.Items[typeof(ProblemKind)] = Kind;
        if (RetryAfterMs is { } ms)
        {
            With("retryAfterMs", ms);
            response.Headers[HeaderNames.RetryAfter] = ((ms + 999) / 1000).ToString(CultureInfo.InvariantCulture);
        }

        if (Kind.Code == ErrorCodes.NoQuorum && context.RequestServices?.GetService<ClusterClient>() is { HasLeader: true, IsReplaying: true })
        {
            With(StateLoading.ProblemMember, true);
        }

        var problem = new Problem(Kind.Type, Kind.Title, Kind.Status, Detail, Kind.Code, Field, TraceIdOf(context)) { Extensions = Extensions };
        return response.WriteAsJsonAsync(problem, Json, ContentType, context.RequestAborted);
    }
}
