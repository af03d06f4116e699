using System.Diagnostics;

namespace Quorate.Client;

/// <summary>Carries a trace from a producer to the handler of its message or task.</summary>
internal static class WorkSpans
{
    private const int MaxHeaders = 32;

    /// <summary>The W3C <c>traceparent</c> of the current span; null without one.</summary>
    public static string? CurrentParent => Activity.Current is { IdFormat: ActivityIdFormat.W3C } span ? span.Id : null;

    /// <summary>Adds the current trace context to the headers, unless they have one or are full.</summary>
    public static NewQueueMessage Traced(NewQueueMessage message)
    {
        if (CurrentParent is not { } id || message.Headers?.Count > MaxHeaders - 2)
        {
            return message;
        }

        var headers = message.Headers?.ToDictionary() ?? [];
        if (headers.TryAdd("traceparent", id) && Activity.Current!.TraceStateString is { } state)
        {
            headers["tracestate"] = state;
        }

        return message with { Headers = headers };
    }

    public static Activity? Start(string queue, DeliveredMessage message) => Start(
        queue, $"{message.Id}", message.Headers.GetValueOrDefault("traceparent"), message.Headers.GetValueOrDefault("tracestate"));

    public static Activity? Start(WorkflowTask task) => Start(task.Queue, task.IdempotencyKey, task.TraceParent, state: null)
        ?.SetTag("quorate.workflow", task.Workflow).SetTag("quorate.step", task.Step).SetTag("quorate.compensates", task.Compensates);

    /// <summary>
    /// Follows OpenTelemetry's conventions for messaging. Without a listener, logs and outgoing calls still get the trace.
    /// </summary>
    private static Activity? Start(string queue, string id, string? parent, string? state)
    {
        ActivityContext.TryParse(parent, state, isRemote: true, out var sender);
        KeyValuePair<string, object?>[] tags =
        [
            new("messaging.system", "quorate"), new("messaging.operation.name", "process"),
            new("messaging.destination.name", queue), new("messaging.message.id", id),
        ];
        var span = QuorateTelemetry.Source.StartActivity($"process {queue}", ActivityKind.Consumer, sender, tags);
        if (span is not null || sender == default)
        {
            return span;
        }

        return new Activity($"process {queue}") { TraceStateString = sender.TraceState }
            .SetParentId(sender.TraceId, sender.SpanId, sender.TraceFlags).Start();
    }
}
