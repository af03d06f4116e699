using Quorate.Cli;

if (args is [Supervisor.Verb, var pipe, .. var guarded])
{
    return await Supervisor.RunAsync(pipe, guarded);
}

Quorate.Gateway.Hosting.LoopbackBypass.Begin();
var root = new RootCommand("Locks, elections, keys and queues of a Quorate cluster, and the cluster itself.")
{
    Call.Url, Call.ContextName, Call.Format, Call.Why,
    SetupCommands.Dev(), LeaseCommands.Lock(), LeaseCommands.Elect(), KvCommands.Create(), MessageCommands.Queue(), MessageCommands.Events(),
    ClusterCommands.Status(), Doctor.Create(), ClusterCommands.Members(), BackupCommands.Backup(), BackupCommands.Restore(),
    SetupCommands.Login(), SetupCommands.Context(), SetupCommands.Completion(),
};

// An argument such as @file belongs to the command that is guarded, and so do signals.
var parsed = root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
var isWrong = parsed.Action is System.CommandLine.Invocation.ParseErrorAction;
var code = await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null, Output = isWrong ? Console.Error : Console.Out });
return isWrong ? (int)Exit.Usage : code;
