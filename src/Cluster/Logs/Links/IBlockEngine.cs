using Quorate.Logs.Logs;

namespace Quorate.Logs.Links;

/// <summary>
/// An engine that runs in this process among members that do not trust each other. It orders signed records into blocks, and certifies their results.
/// </summary>
/// <remarks>
/// Each batch of <see cref="ICommandLog.ReadAsync"/> is one block, and the link requests the next only after it has applied that block. Between two blocks,
/// the engine may read, freeze or replace the link's state. It keeps its own snapshots. A record is durable once it is read back, not when it is appended.
/// </remarks>
public interface IBlockEngine : ILogEngine, IAsyncDisposable
{
    /// <summary>Why this process cannot take part; null if it can.</summary>
    string? Problem { get; }

    /// <summary>The link could not apply the current block completely.</summary>
    void OnApplyFailed(Exception error);
}
