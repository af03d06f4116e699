using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Core.StateMachine.Quotas;

namespace Quorate.Server.Platform.Api.Retries;

/// <summary>
/// Where an <see cref="IdempotentWrite"/> keeps its claims and outcomes. The first memo of a name wins.
/// </summary>
internal interface IMemoStore
{
    Task<CommandResult> RememberAsync(string name, GatewayMemo memo);

    /// <returns>Null if the name is unknown.</returns>
    Task<CommandResult?> FindAsync(string name, GatewayMemo memo, CancellationToken cancel);
}

/// <summary>Memos that all gateways share. They need a quorum.</summary>
internal sealed class ClusterMemos(ClusterClient cluster) : IMemoStore
{
    public Task<CommandResult> RememberAsync(string name, GatewayMemo memo) =>
        cluster.ExecuteAsync(memo, new WriteOptions(IdempotencyKey: name), CancellationToken.None);

    public Task<CommandResult?> FindAsync(string name, GatewayMemo memo, CancellationToken cancel) =>
        cluster.ReadAsync(state => state.Remembered(new CommandEnvelope(default, memo, IdempotencyKey: name)), cancel);
}

/// <summary>
/// Memos for writes whose effect does not outlive this process. A private state machine holds them, so they have the
/// retention and the backpressure of all other keys, and need no quorum.
/// </summary>
internal sealed class GatewayMemos : IMemoStore
{
    private readonly Lock _gate = new();
    private readonly List<StateEvent> _events = [];
    private readonly ClusterState _state = new();

    public GatewayMemos()
    {
        Apply(new CommandEnvelope(default, new FormatRaise(FormatTable.Newest)));

        // Markers may use a quarter of the quota, and so a sixteenth of the memory.
        Apply(new CommandEnvelope(default, new QuotaSet(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4)));
    }

    public Task<CommandResult> RememberAsync(string name, GatewayMemo memo) =>
        Task.FromResult(Apply(new CommandEnvelope(default, memo, IdempotencyKey: name)));

    public Task<CommandResult?> FindAsync(string name, GatewayMemo memo, CancellationToken cancel)
    {
        lock (_gate)
        {
            return Task.FromResult(_state.Remembered(new CommandEnvelope(default, memo, IdempotencyKey: name)));
        }
    }

    private CommandResult Apply(CommandEnvelope envelope)
    {
        var data = CommandCodec.Encode(envelope);
        lock (_gate)
        {
            var now = HlcTimestamp.FromUnixMs(Environment.TickCount64);
            var entry = new Entry(new Term(1), _state.AppliedIndex.Next, now, EntryKind.Command, data);
            _events.Clear();
            return _state.Apply(entry, _events, out _);
        }
    }
}
