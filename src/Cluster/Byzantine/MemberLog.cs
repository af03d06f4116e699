namespace Quorate.Byzantine;

/// <summary>Log messages of a member in Byzantine mode. Event ids 2400-2499.</summary>
internal static partial class MemberLog
{
    [LoggerMessage(2400, LogLevel.Information, "Key {Key} of cluster {Cluster} listens at {Addresses}.")]
    public static partial void Listening(ILogger logger, string key, string cluster, string addresses);

    [LoggerMessage(2401, LogLevel.Information, "Peer network: {Line}")]
    public static partial void Network(ILogger logger, string line);

    [LoggerMessage(2402, LogLevel.Information, "Member {Member} is running at height {Height}.")]
    public static partial void Running(ILogger logger, string? member, long height);

    [LoggerMessage(2403, LogLevel.Warning, "This member cannot take part: {Problem}")]
    public static partial void Waiting(ILogger logger, string problem);

    [LoggerMessage(2404, LogLevel.Critical, "This member has stopped serving: {Problem}")]
    public static partial void Halted(ILogger logger, string problem, Exception? error);

    [LoggerMessage(2405, LogLevel.Critical, "Member {Member} signed two different votes at height {Height}, round {Round}.")]
    public static partial void DoubleSigning(ILogger logger, string member, long height, int round);

    [LoggerMessage(2406, LogLevel.Information, "Installed the snapshot of height {Height} from {Peer}.")]
    public static partial void SnapshotInstalled(ILogger logger, long height, string peer);

    [LoggerMessage(2407, LogLevel.Warning, "A snapshot failed: {Reason}")]
    public static partial void SnapshotFailed(ILogger logger, string reason);

    [LoggerMessage(2408, LogLevel.Warning, "Stored block {Height} is incomplete or corrupt. The member fetches it and all later blocks again.")]
    public static partial void BlockDiscarded(ILogger logger, long height);

    [LoggerMessage(2409, LogLevel.Warning,
        "The data directory is an older copy: it lacks this key's vote at height {Height}. The member signs nothing until it has caught up.")]
    public static partial void OlderCopy(ILogger logger, long height);
}
