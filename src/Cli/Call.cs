using System.Globalization;
using Spectre.Console;

namespace Quorate.Cli;

/// <summary>One run of a command: what it was given, the cluster that it talks to, and how it answers.</summary>
internal sealed class Call(ParseResult parsed, Signals signals)
{
    public static readonly Option<string> Url = new("--url")
    {
        Description = "Comma-separated gateway URLs, used with QUORATE_TOKEN or QUORATE_TOKEN_FILE. Default: QUORATE_URL, or the current context.", Recursive = true,
    };

    public static readonly Option<string> ContextName = new("--context") { Description = "Use this context instead of the current one.", Recursive = true };
    public static readonly Option<string> Why = new("--reason")
    {
        Description = "The reason for the change, recorded in the history and the audit log.", Recursive = true,
    };

    public static readonly Option<bool> Override = new("--override")
    {
        Description = "Byzantine mode: if a policy or an owner denies the write, vote to override them.", Recursive = true,
    };

    public static readonly Option<string> Format = new Option<string>("--output", "-o")
    {
        Description = "Output format: table (default), or one line of JSON for each result.", Recursive = true,
    }.AcceptOnlyFromAmong("table", "json");

    /// <summary>A context's token goes to that context's gateways only.</summary>
    public QuorateClient Client
    {
        get => field ??= ((Get(Url) ?? (Get(ContextName) is null ? Environment.GetEnvironmentVariable("QUORATE_URL") : null)) is { Length: > 0 } url
            ? new Context(url)
            : Contexts.Load().Choose(Get(ContextName))).Connect() is var client && Get(Override) ? client.WithOverride() : client;
        set;
    }

    public Signals Signals => signals;

    /// <summary>The client, whose write is conditional if the option is given.</summary>
    public QuorateClient ClientIf(Option<long?> revision) => Get(revision) is { } given ? Client.IfMatch(given) : Client;

    public CancellationToken Stop => signals.Stop;

    /// <summary>A reason is often a commit message, but a header has only one line.</summary>
    public string? Reason => Get(Why)?.ReplaceLineEndings(" ");

    public IReadOnlyList<string> Rest => parsed.UnmatchedTokens;

    /// <summary>What stands after <c>--</c>.</summary>
    public IEnumerable<string> Verbatim => parsed.Tokens.SkipWhile(token => token.Type != System.CommandLine.Parsing.TokenType.DoubleDash).Skip(1).Select(token => token.Value);

    public Exit Exit { get; set; }

    /// <summary>A string without its quotes, anything else as JSON.</summary>
    public static string TextOf(JsonElement? value) => value is { ValueKind: JsonValueKind.String } text ? text.GetString()! : JsonText.Of(value);

    public static void Complain(string sentence) => Console.Error.WriteLine($"quorate: {Cell(sentence)}");

    public T? Get<T>(Option<T> option) => parsed.GetValue(option);

    /// <summary>Whether the option that resets a setting is given.</summary>
    /// <exception cref="ExitException">The option that sets it is given too.</exception>
    public bool Resets(Option<bool> reset, Option setting) => Get(reset)
        && (Has(setting) ? throw new ExitException(Exit.Usage, $"{setting.Name} and {reset.Name} cannot be combined.") : true);

    /// <summary>
    /// Names the current settings that the command keeps because their options are not given. A null value has nothing to keep.
    /// </summary>
    public void ReportKept(params (Option Option, object? Value)[] settings)
    {
        var kept = settings.Where(setting => setting.Value is not (null or "") && !Has(setting.Option))
            .Select(setting => $"{setting.Option.Name} {Cell(setting.Value)}").ToList();
        if (kept.Count > 0)
        {
            Complain($"Settings kept: {string.Join(", ", kept)}.");
        }
    }

    public bool Has(Option option) => parsed.GetResult(option) is { Implicit: false };

    public T Get<T>(Argument<T> argument) => parsed.GetValue(argument)!;

    public void Print(object answer, string line) => Console.WriteLine(Get(Format) == "json" ? JsonText.Of(answer) : line);

    /// <summary>A line that the JSON output omits.</summary>
    public void PrintText(string line)
    {
        if (Get(Format) != "json")
        {
            Console.WriteLine(Cell(line));
        }
    }

    /// <summary>One line of a table that has no end.</summary>
    public void PrintRow(object answer, params object?[] cells)
    {
        Print(answer, string.Join('\t', cells.Select(Cell)));
        if (Signals.IsOutputClosed())
        {
            Environment.Exit((int)Exit.Done);
        }
    }

    public void PrintTable(object answer, string[] columns, IEnumerable<object?[]> rows, string? headline = null)
    {
        if (Get(Format) == "json" || headline is not null)
        {
            Print(answer, Cell(headline));
        }

        if (Get(Format) != "json")
        {
            // Into a pipe a row is one line, however long.
            AnsiConsole.Profile.Width = Console.IsOutputRedirected || AnsiConsole.Profile.Width < 20 ? 1_000_000 : AnsiConsole.Profile.Width;
            var table = new Table().NoBorder().AddColumns([.. columns.Select(column => new TableColumn($"[bold]{column}[/]").PadRight(2))]);
            AnsiConsole.Write(rows.Aggregate(table, (_, row) => table.AddRow(row.Select(cell => new Text(Cell(cell))))));
        }
    }

    /// <summary>One object, with a line for each field that has a value. Lines are never wrapped, so keys and hashes can be copied.</summary>
    public void PrintFields(object answer, string headline, params (string Name, object? Value)[] fields)
    {
        var width = fields.Max(each => each.Name.Length);
        var lines = fields.Where(each => each.Value is not null).Select(each => $"  {each.Name.PadRight(width)}  {Cell(each.Value)}");
        Print(answer, string.Join(Environment.NewLine, lines.Prepend(Cell(headline))));
    }

    /// <summary>What others wrote must not steer the terminal.</summary>
    private static string Cell(object? value) => string.Concat((value switch
    {
        null => "-",
        JsonElement json => JsonText.Of(json),
        DateTimeOffset time => time.ToString("u", CultureInfo.InvariantCulture),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    }).Select(character => char.IsControl(character) ? '\uFFFD' : character));
}
