namespace Quorate.Cli;

/// <summary>All commands and options of <c>quorate</c>.</summary>
internal static class CommandTree
{
    public static RootCommand Create() => new("Locks, elections, keys and queues of a Quorate cluster, and the cluster itself.")
    {
        Call.Url, Call.ContextName, Call.Format, Call.Why,
        SetupCommands.Dev(), LeaseCommands.Lock(), LeaseCommands.Elect(), KvCommands.Create(), MessageCommands.Queue(), MessageCommands.Events(),
        ClusterCommands.Status(), Doctor.Create(), ClusterCommands.Members(), BackupCommands.Backup(), BackupCommands.Restore(),
        SetupCommands.Login(), SetupCommands.Context(), SetupCommands.Completion(),
    };
}
