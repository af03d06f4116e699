namespace Quorate.Logs.Logs;

/// <summary>A total order of records that somebody else keeps. Any exception means that the engine did not answer or refused; the call can be made again.</summary>
public interface ICommandLog
{
    /// <summary>What every engine takes with its default settings, with room for a header.</summary>
    const int MaxPartBytes = 512 << 10;

    /// <summary>Appends a record, which is durable when this returns. One that failed may still appear, later or more than once.</summary>
    /// <returns>Its position. Positions grow, with gaps.</returns>
    Task<long> AppendAsync(byte[] record, CancellationToken cancel);

    /// <summary>The records that are kept from a position on, and those that come, for ever. Rather than leave one out between two others, it fails.</summary>
    /// <exception cref="PositionLostException">The log does not reach that far.</exception>
    IAsyncEnumerable<IReadOnlyList<LogRecord>> ReadAsync(long from, CancellationToken cancel);

    /// <summary>The position of the last record, or of an earlier one; null when none is kept.</summary>
    Task<long?> LastAsync(CancellationToken cancel);

    /// <summary>Drops the records before a position, oldest first.</summary>
    Task TrimAsync(long before, CancellationToken cancel);
}

/// <summary>What keeps the logs of one cluster.</summary>
public interface ILogEngine : IDisposable
{
    /// <summary>Its connection string, without secrets.</summary>
    string Address { get; }

    ICommandLog Commands { get; }

    ICommandLog Snapshots { get; }

    /// <summary>Creates what is missing.</summary>
    /// <returns>A sentence for each setting that would lose data, with its name.</returns>
    Task<IReadOnlyList<string>> PrepareAsync(CancellationToken cancel);

    Task<LogHealth> CheckAsync(CancellationToken cancel);

    /// <summary>Returns the cause of a failed call, for an operator.</summary>
    string Describe(Exception error) => error.Message;
}

public readonly record struct LogRecord(long Position, ReadOnlyMemory<byte> Data)
{
    /// <summary>The member whose key signed the record. Null if the writers trust each other, or if the key is no longer admitted.</summary>
    public string? Member { get; init; }
}

/// <param name="Needed">Copies that must be in sync for a write.</param>
public sealed record LogHealth(IReadOnlyList<LogCopy> Copies, int Needed)
{
    /// <summary>One sentence for each feature that is unavailable because the backend denies a request.</summary>
    public IReadOnlyList<string> Limitations { get; init; } = [];

    /// <summary>Why the backend is filling up although the log is trimmed; null if it is not.</summary>
    public string? Growth { get; init; }
}

/// <summary>A broker or member that keeps the log.</summary>
public sealed record LogCopy(string Id, string Address, bool Leads, bool IsInSync)
{
    /// <summary>
    /// Why a copy that is running is not in sync, as one of <see cref="Contracts.NodeConditions"/>; otherwise null.
    /// </summary>
    public string? Fault { get; init; }
}

/// <summary>The log does not have the record that was read last: it was trimmed, or the engine has lost it.</summary>
public sealed class PositionLostException() : IOException(
    "The log does not continue from the last record read, and there is no later snapshot. " +
    "If the log backend was restored or has lost records, restart every gateway.");
