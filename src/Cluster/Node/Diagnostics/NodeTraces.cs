using System.Diagnostics;
using OpenTelemetry;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Quorate.Core.StateMachine.Audit;

namespace Quorate.Node.Diagnostics;

/// <summary>The nodes' part of a trace. A request that is sampled has its span in its entry of the log, and each node adds one: from the leader's append to its own apply.</summary>
public static class NodeTraces
{
    public const string Name = "Quorate.Node";

    /// <summary>OpenTelemetry's own setting; nothing is exported without it.</summary>
    public const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>Of the id of a trace, behind which that of the span stands.</summary>
    public const int TraceDigits = 32;

    private static readonly ActivitySource Source = new(Name);

    /// <summary>An older entry is being replayed.</summary>
    private static readonly TimeSpan LongestApply = TimeSpan.FromSeconds(30);

    public static bool AreWanted => Source.HasListeners();

    /// <summary>For a node that is a process of its own.</summary>
    public static IDisposable Export() => Sdk.CreateTracerProviderBuilder()
        .ConfigureResource(resource => resource.AddService("quorate-node").AddEnvironmentVariableDetector()).AddSource(Name).AddOtlpExporter().Build();

    internal static void Applied(string node, CommandAudited entry, DateTimeOffset appendedAt)
    {
        var (trace, now) = (entry.Context.Trace, DateTimeOffset.UtcNow);
        if (now - appendedAt < LongestApply && ActivityContext.TryParse($"00-{trace[..TraceDigits]}-{trace[TraceDigits..]}-01", null, isRemote: true, out var parent))
        {
            Source.StartActivity(
                $"apply {entry.Command.GetType().Name}", ActivityKind.Consumer, parent, [new("quorate.node", node), new("quorate.index", entry.Index)], startTime: appendedAt < now ? appendedAt : now)?.Dispose();
        }
    }
}
