using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Hosting;

namespace Quorate.Logs.Links;

/// <param name="Name">What this process is called among the others on the log.</param>
public sealed record LogLinkOptions(string Name)
{
    /// <summary>The replicated state that this process can hold. By default 256 MiB at most: two snapshots and the log between them fit into an etcd as it comes.</summary>
    public long QuotaBytes { get; init; } = Math.Min(MemoryPlan.Of(1).Quota, 256 << 20);

    /// <summary>
    /// The newest format that this process supports. The log is raised to the lowest of all that write it.
    /// </summary>
    public int Format { get; init; } = FormatTable.Newest;

    /// <inheritdoc cref="Core.Sequencing.LogPeer.HeldFormat"/>
    public int? HeldFormat { get; init; }

    /// <summary>A snapshot is taken after so many bytes of log, or after half as many as the state has if that is more. Default 16 MiB.</summary>
    public long SnapshotBytes { get; init; } = 16 << 20;

    /// <summary>How long a request waits for the engine. Default 20 s: Kafka takes 9 s to give up on a crashed broker.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The engine counts as away after a silence of so long; records are sent again after a third of it. Default 3 s.</summary>
    public TimeSpan Silence { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The log is read once this has ended: whoever wants to hear all of it subscribes before.</summary>
    public Task Start { get; init; } = Task.CompletedTask;
}
