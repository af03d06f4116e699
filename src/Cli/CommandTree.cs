using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Quorate.Cli;

/// <summary>All commands and options of <c>quorate</c>.</summary>
internal static class CommandTree
{
    /// <summary>In the order of the help. <see cref="GroupedHelpAction"/> names those of Byzantine mode.</summary>
    public static readonly Dictionary<string, Func<Command>> Commands = new()
    {
        ["dev"] = SetupCommands.Dev,
        ["lock"] = LeaseCommands.Lock,
        ["elect"] = LeaseCommands.Elect,
        ["kv"] = KvCommands.Create,
        ["queue"] = MessageCommands.Queue,
        ["events"] = MessageCommands.Events,
        ["workflow"] = WorkflowCommands.Create,
        ["ledger"] = LedgerCommands.Create,
        ["procedure"] = ProcedureCommands.Create,
        ["system"] = () => SystemDataCommands.AddTo(SystemCommands.Create()),
        ["config"] = Config.ConfigCommands.Create,
        ["invitation"] = InvitationCommands.Create,
        ["status"] = ClusterCommands.Status,
        ["doctor"] = Doctor.Create,
        ["members"] = ClusterCommands.Members,
        ["consortium"] = ConsortiumCommands.Create,
        ["genesis"] = ConsortiumCommands.Genesis,
        ["motion"] = MotionCommands.Motion,
        ["policy"] = MotionCommands.Policy,
        ["stake"] = StakeCommands.Create,
        ["link"] = LinkCommands.Create,
        ["relay"] = Relay.Create,
        ["receipt"] = ReceiptCommands.Receipt,
        ["verify"] = ReceiptCommands.Verify,
        ["backup"] = BackupCommands.Backup,
        ["restore"] = BackupCommands.Restore,
        ["login"] = SetupCommands.Login,
        ["context"] = SetupCommands.Context,
        ["completion"] = SetupCommands.Completion,
    };

    public static RootCommand Create()
    {
        var root = new RootCommand("Command-line client for Quorate: locks, elections, keys, queues and cluster administration.");
        root.Options.OfType<HelpOption>().Single().Action = new GroupedHelpAction();
        AddOptions(root);
        foreach (var create in Commands.Values)
        {
            root.Add(create());
        }

        return root;
    }

    /// <returns>The exit code.</returns>
    public static int Run(string[] args)
    {
        if (args is [Supervisor.Verb, var pipe, ..])
        {
            return Supervisor.Run(pipe, args[2..]);
        }

        StandardStreams.UseUtf8();
        var parsed = Parse(args);
        var isWrong = parsed.Action is ParseErrorAction;

        // Signals belong to the command that is guarded.
        var configuration = new InvocationConfiguration { ProcessTerminationTimeout = null, Output = isWrong ? Console.Error : Console.Out };
        var code = parsed.InvokeAsync(configuration).GetAwaiter().GetResult();
        return isWrong ? (int)Exit.Usage : code;
    }

    /// <summary>Builds only the named command if that is enough. Help, completion and usage errors need the whole tree.</summary>
    public static ParseResult Parse(string[] args)
    {
        // An argument such as @file belongs to the command that is guarded.
        var configuration = new ParserConfiguration { ResponseFileTokenReplacer = null };
        if (!MayAskForHelp(args) && CommandName.In(args) is { } name && Commands.TryGetValue(name, out var create))
        {
            var root = new Command("quorate") { create() };
            AddOptions(root);
            if (root.Parse(args, configuration) is { Errors.Count: 0, Action: not null } parsed)
            {
                return parsed;
            }
        }

        return Create().Parse(args, configuration);
    }

    private static void AddOptions(Command root)
    {
        root.Add(Call.Url);
        root.Add(Call.ContextName);
        root.Add(Call.Format);
        root.Add(Call.Why);
        root.Add(Call.Override);
    }

    /// <summary>Looks for the options and directives of a <see cref="RootCommand"/>.</summary>
    private static bool MayAskForHelp(string[] args) => args is [['[', ..], ..]
        || args.TakeWhile(word => word != "--").Any(word => word is ['-' or '/', 'h' or '?', ..] or ['-', '-', 'h' or 'v', 'e', ..]);
}
