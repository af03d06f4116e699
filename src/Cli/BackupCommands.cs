using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Declares <c>backup</c> and <c>restore</c>. Their actions need the node's storage code, and are in <c>Server</c>.</summary>
internal static partial class BackupCommands
{
    private static readonly Argument<string> Place = Word("place", "A directory, s3://bucket/folder, or a .tar file in either.");
    private static readonly Option<int?> Keep = Flag<int?>("--keep", "After a successful backup, keep only the newest N. Default: keep all.");
    private static readonly Option<TimeSpan?> Every = Duration("--every", "Start a backup at this interval. A failed one is retried within a minute.");
    private static readonly Option<string> Region = Flag<string>(
        "--region", "The region to back up. Required if the gateway's process has several.");
    private static readonly Option<string> Data = new("--data")
        { Description = "The empty data directory of the node that bootstraps the restored cluster.", Required = true };
    private static readonly Option<bool> Offline = Flag<bool>("--offline", "Skip authorization by the running cluster. The data directory records this.");
    private static readonly Option<string> MemberData = Flag<string>("--data", "Byzantine mode: back up this directory of a stopped member. Needs no quorum.");
    private static readonly Option<string> MemberGenesis = Flag<string>("--genesis", "With --data, that member's genesis file.");
    private static readonly Option<string> NewGenesis = Flag<string>(
        "--genesis", "Byzantine mode: the file from 'quorate genesis create --from-backup'. --data is then a directory from 'quorate consortium init'.");

    public static Command Backup() =>
        new Command("backup", "Saves and verifies the whole state, including blobs.")
        {
            Place, Keep, Every, Region, MemberData, MemberGenesis,
        }.Runs(RunBackupAsync);

    public static Command Restore() => new Command(
        "restore", "Prepares one node's data directory from the newest backup. Other nodes start empty and join.") { Place, Data, Offline, NewGenesis }
        .Runs(RunRestoreAsync);
}
