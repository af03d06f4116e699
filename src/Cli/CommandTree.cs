namespace Quorate.Cli;

/// <summary>All commands and options of <c>quorate</c>.</summary>
internal static class CommandTree
{
    public static RootCommand Create() => new("Command-line client for Quorate: locks, elections, keys, queues and cluster administration.")
    {
        Call.Url, Call.ContextName, Call.Format, Call.Why,
        SetupCommands.Dev(), LeaseCommands.Lock(), LeaseCommands.Elect(), KvCommands.Create(), MessageCommands.Queue(), MessageCommands.Events(),
        WorkflowCommands.Create(), LedgerCommands.Create(), ProcedureCommands.Create(),
        ClusterCommands.Status(), Doctor.Create(), ClusterCommands.Members(), BackupCommands.Backup(), BackupCommands.Restore(),
        SetupCommands.Login(), SetupCommands.Context(), SetupCommands.Completion(),
    };
}
