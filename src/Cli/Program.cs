using Quorate.Cli;

StandardStreams.UseUtf8();
if (args is [Supervisor.Verb, var pipe, .. var guarded])
{
    return await Supervisor.RunAsync(pipe, guarded);
}

Quorate.Gateway.Hosting.LoopbackBypass.Begin();

// An argument such as @file belongs to the command that is guarded, and so do signals.
var parsed = CommandTree.Create().Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
var isWrong = parsed.Action is System.CommandLine.Invocation.ParseErrorAction;
var code = await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null, Output = isWrong ? Console.Error : Console.Out });
return isWrong ? (int)Exit.Usage : code;
