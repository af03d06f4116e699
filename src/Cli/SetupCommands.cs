using Quorate.Gateway;
using Quorate.Gateway.Hosting;
using Spectre.Console;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Getting a cluster to talk to.</summary>
internal static class SetupCommands
{
    private static readonly Dictionary<string, string> Completions = new()
    {
        ["bash"] = """_quorate() { COMPREPLY=($(compgen -W "$(quorate "[suggest:$COMP_POINT]" "$COMP_LINE")" -- "$2")); }; complete -o default -F _quorate quorate""",
        ["zsh"] = """_quorate() { local line="${words[1,CURRENT]}"; compadd -- ${(f)"$(quorate "[suggest:${#line}]" "$line")"} }; compdef _quorate quorate""",
        ["fish"] = """complete -c quorate -f -a '(quorate "[suggest:"(commandline -cp | string length)"]" (commandline -cp))'""",
    };

    public static Command Dev() => new Command("dev", "Starts three nodes and the console, as the context 'dev' or that of --context. Takes a gateway's options, such as --demo, --urls and --data.") { TreatUnmatchedTokensAsErrors = false }
        .Runs(async call => call.Exit = (Exit)await GatewayProcess.RunAsync(["--data", Path.Combine(Contexts.Home, NameOfDev(call)), .. call.Rest], arguments =>
        {
            var app = GatewayApplication.CreateBuilder(arguments, "quorate").BuildGateway();
            call.Stop.Register(app.Lifetime.StopApplication);
            app.Lifetime.ApplicationStarted.Register(() =>
            {
                var (contexts, name) = (Contexts.Load(), NameOfDev(call));
                contexts.All[name] = new(app.Urls.First(), TokenFile: Path.GetFullPath(Path.Combine(GatewayConfiguration.DataDirectory(app.Configuration), "admin-token")));
                (contexts with { Current = contexts.Current ?? name }).SaveAsync().GetAwaiter().GetResult();
                if ((contexts.Current ?? name) != name)
                {
                    Call.Complain($"Commands still go to '{contexts.Current}'. 'quorate context use {name}' changes that.");
                }
            });
            return app;
        }));

    public static Command Login()
    {
        var (url, name) = (Word("url", "Gateways, separated by commas."), Flag<string>("--name", "Of the context. Default: the first gateway's host."));
        return new Command("login", "Checks a token, typed or piped in, and keeps it as the current context.") { url, name }.Runs(async call =>
        {
            var host = QuorateConnection.Parse(call.Get(url)).Gateways[0].Host;
            var token = await (Console.IsInputRedirected ? OrInputAsync(null, call.Stop) : AnsiConsole.PromptAsync(new TextPrompt<string>("Token (the console has them under Access):").Secret(), call.Stop));
            var contexts = Contexts.Load() with { Current = call.Get(name) ?? host };
            var identity = await (contexts.All[contexts.Current] = new(call.Get(url), token)).Connect().GetIdentityAsync(call.Stop);
            await contexts.SaveAsync();
            call.Print(identity, $"You are {identity.Account ?? "anybody"} in the context '{contexts.Current}'.");
        });
    }

    public static Command Context()
    {
        var name = Word("name", "Of the context.");
        name.CompletionSources.Add(_ => Contexts.Load().All.Keys);
        return new Command("context", "Lists the clusters that you have logged in to, or chooses one.")
        {
            new Command("use", "Makes a context the current one.") { name }.Runs(call => SaveAsync(call, Having(call) with { Current = call.Get(name) })),
            new Command("delete", "Forgets a context and its token.") { name }.Runs(call =>
            {
                var contexts = Having(call);
                contexts.All.Remove(call.Get(name));
                return SaveAsync(call, contexts.Current == call.Get(name) ? contexts with { Current = null } : contexts);
            }),
        }.Runs(call =>
        {
            var contexts = Contexts.Load();
            var rows = contexts.All.Select(each => new { Name = each.Key, Url = each.Value.Url.Split(';')[0], Current = each.Key == contexts.Current }).ToList();
            call.PrintTable(rows, ["NAME", "URL", "CURRENT"], rows.Select(row => new object?[] { row.Name, row.Url, row.Current ? "*" : "" }));
            return Task.CompletedTask;
        });

        static async Task SaveAsync(Call call, Contexts contexts)
        {
            await contexts.SaveAsync();
            call.Print(new { contexts.Current }, contexts.Current is null ? "No context is current." : $"Commands go to '{contexts.Current}'.");
        }

        Contexts Having(Call call)
        {
            var contexts = Contexts.Load();
            contexts.Choose(call.Get(name));
            return contexts;
        }
    }

    public static Command Completion()
    {
        var shell = Word("shell", "As in: source <(quorate completion bash)").AcceptOnlyFromAmong([.. Completions.Keys]);
        return new Command("completion", "Prints the script with which a shell completes commands.") { shell }.Runs(call => Console.Out.WriteLineAsync(Completions[call.Get(shell)]));
    }

    private static string NameOfDev(Call call) => call.Get(Call.ContextName) ?? "dev";
}
