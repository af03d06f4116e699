namespace Quorate.Node.Access;

/// <summary>A request could not be carried out now. The reasons are a closed set, mapped to problem details in one place.</summary>
public abstract class ClusterUnavailableException(string message) : Exception(message);

/// <summary>No leader with a quorum behind it was found in time.</summary>
public sealed class NoQuorumException : ClusterUnavailableException
{
    /// <param name="mayHaveHappened">Whether the write was handed to a leader and its outcome is unknown.</param>
    public NoQuorumException(bool mayHaveHappened)
        : base(mayHaveHappened
            ? "No quorum responded in time. The write may still be applied, so retry it with the same Idempotency-Key."
            : "No quorum is available, and nothing was changed. Retry when enough members of the cluster are up.") =>
        MayHaveHappened = mayHaveHappened;

    /// <summary>
    /// Callers treat a cluster below the <see cref="WriteFloor"/> like one without a quorum: they retry.
    /// </summary>
    internal NoQuorumException(CommandResult.FormatTooNew upgrade)
        : base($"Writes require log format {upgrade.Since}, but the cluster uses {upgrade.Version}. Nothing was changed. "
            + "Retry when the upgrade has finished.") =>
        Upgrade = upgrade;

    public bool MayHaveHappened { get; }

    /// <summary>Replaces the message in a response, if the members may be up.</summary>
    internal string? Detail { get; init; }

    /// <summary>Null unless the cause is an unfinished upgrade.</summary>
    internal CommandResult.FormatTooNew? Upgrade { get; }
}

/// <summary>Too much is under way already.</summary>
public sealed class OverloadedException() : ClusterUnavailableException("Too many writes are in flight. Retry later.");

/// <summary>The leader's disk is full; reads go on.</summary>
public sealed class DiskFullException() : ClusterUnavailableException(
    "The disks of the leader and of all possible successors are full. Writes are rejected, and reads continue. Free space in their data directories.");

/// <summary>The cluster can never accept the command, so a retry is of no use.</summary>
internal sealed class CommandTooLargeException(int bytes, int maxBytes) : ArgumentException(
    $"The write has {bytes} bytes, but this cluster accepts at most {maxBytes} in one write. Nothing was changed.");
