using Quorate.Node.Storage;
using Spectre.Console;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Getting a cluster to talk to.</summary>
internal static partial class SetupCommands
{
    private static readonly Dictionary<string, string> Completions = new()
    {
        ["bash"] = """_quorate() { COMPREPLY=($(compgen -W "$(quorate "[suggest:$COMP_POINT]" "$COMP_LINE")" -- "$2")); }; complete -o default -F _quorate quorate""",
        ["zsh"] = """_quorate() { local line="${words[1,CURRENT]}"; compadd -- ${(f)"$(quorate "[suggest:${#line}]" "$line")"} }; compdef _quorate quorate""",
        ["fish"] = """complete -c quorate -f -a '(quorate "[suggest:"(commandline -cp | string length)"]" (commandline -cp))'""",
    };

    public static Command Dev() => new Command("dev", "Starts a local three-node cluster and the console, as the context 'dev' or --context. "
        + "Accepts gateway options, such as --demo, --urls and --data.") { TreatUnmatchedTokensAsErrors = false }
        .Runs(RunDevAsync);

    public static Command Login()
    {
        var (url, name) = (Word("url", "Comma-separated gateway URLs."), Flag<string>("--name", "The context name. Default: the host of the first gateway."));
        return new Command("login", "Verifies a typed or piped token, and saves it as the current context.") { url, name }.Runs(async call =>
        {
            var gateways = QuorateConnection.Parse(call.Get(url)).Gateways;
            var token = await (Console.IsInputRedirected
                ? OrInputAsync(null, call.Stop)
                : AnsiConsole.PromptAsync(new TextPrompt<string>("Token (create one in the console, under Access):").Secret(), call.Stop));
            var context = new Context(call.Get(url), SecretText.Secret(token));
            var identity = await context.Connect().GetIdentityAsync(call.Stop);
            var contexts = await Contexts.UpdateAsync(saved =>
            {
                var chosen = call.Get(name) ?? DefaultName(saved, gateways);
                saved.All[chosen] = context with { Other = saved.All.GetValueOrDefault(chosen)?.Other };
                return saved with { Current = chosen };
            });
            call.Print(identity, $"Logged in as {identity.Account ?? "anonymous"} in the context '{contexts.Current}'.");
        });
    }

    public static Command Context()
    {
        var name = Word("name", "The context name.");
        name.CompletionSources.Add(_ => Contexts.Load().All.Keys);
        return new Command("context", "Lists, selects or removes contexts (saved clusters and their tokens).")
        {
            new Command("use", "Selects the current context.") { name }.Runs(call => ChangeAsync(call, saved => saved with { Current = call.Get(name) })),
            new Command("delete", "Removes a context and its token.") { name }.Runs(call => ChangeAsync(call, saved =>
            {
                saved.All.Remove(call.Get(name));
                return saved.Current == call.Get(name) ? saved with { Current = null } : saved;
            })),
        }.Runs(call =>
        {
            var contexts = Contexts.Load();
            var rows = contexts.All.OrderBy(each => each.Key, StringComparer.OrdinalIgnoreCase)
                .Select(each => new { Name = each.Key, Url = each.Value.Url.Split(';')[0], Current = each.Key == contexts.Current }).ToList();
            call.PrintTable(rows, ["NAME", "URL", "CURRENT"], rows.Select(row => new object?[] { row.Name, row.Url, row.Current ? "*" : "" }));
            return Task.CompletedTask;
        });

        async Task ChangeAsync(Call call, Func<Contexts, Contexts> change)
        {
            var contexts = await Contexts.UpdateAsync(saved =>
            {
                saved.Choose(call.Get(name));
                return change(saved);
            });
            call.Print(new { contexts.Current }, contexts.Current is null ? "No context is selected." : $"The current context is '{contexts.Current}'.");
        }
    }

    public static Command Completion()
    {
        var shell = Word("shell", "The shell. Example: source <(quorate completion bash)").AcceptOnlyFromAmong([.. Completions.Keys]);
        return new Command("completion", "Prints the shell completion script.") { shell }
            .Runs(call => Console.Out.WriteLineAsync(Completions[call.Get(shell)]));
    }

    /// <summary>The first gateway's host, with its port if the host already names a context for other gateways.</summary>
    private static string DefaultName(Contexts saved, IReadOnlyList<Uri> gateways) =>
        saved.All.GetValueOrDefault(gateways[0].Host) is { } other && !QuorateConnection.Parse(other.Url).Gateways.Intersect(gateways).Any()
            ? $"{gateways[0].Host}:{gateways[0].Port}"
            : gateways[0].Host;
}
