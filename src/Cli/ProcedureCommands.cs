using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Stored procedures.</summary>
internal static class ProcedureCommands
{
    private static readonly Argument<string> Name = Word("procedure", "The procedure's name.");
    private static readonly Argument<string> Prefix = Word("prefix", "List only names with this prefix.", isOptional: true);
    private static readonly Argument<string> Source = Word("file", "The JavaScript source. Default: the standard input.", isOptional: true);
    private static readonly Argument<string> Arguments = Word(
        "args", "The arguments: JSON, or otherwise a string. '-' reads standard input. Default: an empty object.", isOptional: true);
    private static readonly Option<string[]> Grants = Flag<string[]>(
        "--grant", "AREA:LEVEL[:PREFIX]: a permission that calls run with instead of the caller's. Repeatable. Default: keep the current grants.");
    private static readonly Option<bool> NoGrants = Flag<bool>("--no-grants", "Remove the grants, so that calls run with the caller's permissions.");
    private static readonly Option<long?> IfVersion = Flag<long?>(
        "--if-version", "Proceed only if this is the current version. 0: only if there is none.");
    private static readonly Option<long?> Number = Flag<long?>("--number", "Print this version instead of the current one.");
    private static readonly Option<bool> AsString = Flag<bool>("--string", "Send the arguments as a string, even if they are valid JSON.");
    private static readonly Option<bool> DryRun = Flag<bool>("--dry-run", "Show the result, reads and writes without changing anything.");
    private static readonly Option<string> Key = Flag<string>("--idempotency-key", "A repeated call with this key prints the first result.");

    public static Command Create() => new("procedure", "Stored JavaScript procedures, which run as one transaction.")
    {
        new Command("put", "Stores a new version.") { Name, Source, Grants, NoGrants, IfVersion }.Runs(PutAsync),
        new Command("call", "Calls a procedure, and prints its result.") { Name, Arguments, AsString, DryRun, Key }.Writes(CallAsync),
        new Command("get", "Prints a procedure's source.") { Name, Number }.Runs(GetAsync),
        new Command("list", "Lists procedures, with their calls through one gateway since it started.") { Prefix }.Runs(ListAsync),
        new Command("versions", "Lists the retained versions, newest first.") { Name }.Runs(VersionsAsync),
        new Command("delete", "Deletes a procedure with all its versions.") { Name, IfVersion }.Runs(async call => call.Print(
            await call.ClientIf(IfVersion).DeleteProcedureAsync(call.Get(Name), call.Reason, call.Stop), "Deleted.")),
    };

    private static async Task PutAsync(Call call)
    {
        AccessGrant[] grants = [.. (call.Get(Grants) ?? []).Select(GrantOf)];
        var keepsGrants = !call.Resets(NoGrants, Grants) && grants.Length == 0;
        var source = await FileOrInputAsync(call.Get(Source), call.Stop);
        var kept = keepsGrants && await call.Client.GetProcedureAsync(call.Get(Name), call.Stop).OrNullAsync() is { Grants.Count: > 0 } found ? found : null;

        // The precondition prevents restoring a grant that was removed after the read.
        var stored = await call.Client.PutProcedureAsync(
            call.Get(Name), new(source, kept?.Grants ?? grants), call.Get(IfVersion) ?? kept?.Version, call.Reason, call.Stop);
        call.Print(stored, stored.Changed ? $"Version {stored.Version}." : $"Version {stored.Version} is unchanged.");
        if (kept is not null)
        {
            Call.Complain($"The procedure keeps its grants: {TextOf(kept.Grants)}. --no-grants removes them.");
        }
    }

    private static async Task CallAsync(Call call)
    {
        if (call.Get(DryRun) && call.Get(Key) is not null)
        {
            throw new ExitException(Exit.Usage, "--dry-run and --idempotency-key cannot be combined.");
        }

        JsonElement? args = call.Get(Arguments) is { } text ? JsonText.Parse(await OrInputAsync(text, call.Stop), call.Get(AsString)) : null;
        if (!call.Get(DryRun))
        {
            var called = await call.Client.CallProcedureAsync(call.Get(Name), args, call.Get(Key), call.Reason, call.Stop);
            call.Print(called, Call.TextOf(called.Result));
            return;
        }

        var run = await call.Client.DryRunProcedureAsync(call.Get(Name), new(args), call.Stop);
        call.PrintTable(
            run, ["OPERATION", "NAME", "VALUE"], run.Reads.Concat(run.Writes).Select(each => new object?[] { each.Op, each.Name, each.Value }),
            $"Nothing was changed. Result: {JsonText.Of(run.Result)}");
    }

    private static async Task GetAsync(Call call)
    {
        var procedure = await (call.Get(Number) is { } version
            ? call.Client.GetProcedureVersionAsync(call.Get(Name), version, call.Stop)
            : call.Client.GetProcedureAsync(call.Get(Name), call.Stop));

        // Printing adds a line break, so a source that ends with one is reproduced exactly.
        call.Print(procedure, procedure.Source.EndsWith('\n') ? procedure.Source[..^1] : procedure.Source);
    }

    private static async Task ListAsync(Call call)
    {
        var all = await Answers.AllAsync(cursor => call.Client.ListProceduresAsync(call.Get(Prefix), Answers.PageSize, cursor, cancellation: call.Stop));
        call.PrintTable(
            all, ["PROCEDURE", "VERSION", "GRANTS", "CALLS", "RETRIES", "ERRORS"],
            all.Select(each => new object?[] { each.Name, each.Version, TextOf(each.Grants), each.Total.Calls, each.Total.Retries, each.Total.Errors }));
    }

    private static async Task VersionsAsync(Call call)
    {
        var versions = await Answers.AllAsync(cursor => call.Client.ListProcedureVersionsAsync(call.Get(Name), Answers.PageSize, cursor, call.Stop));
        call.PrintTable(
            versions, ["VERSION", "AUTHOR", "STORED", "GRANTS"],
            versions.Select(each => new object?[] { each.Version, each.Author, each.CreatedAt, TextOf(each.Grants) }));
    }

    private static AccessGrant GrantOf(string text) => text.Split(':', 3) switch
    {
        [var area, var level] => new(area, level),
        [var area, var level, var prefix] => new(area, level, prefix),
        _ => throw new ExitException(Exit.Usage, $"--grant must be AREA:LEVEL or AREA:LEVEL:PREFIX, but is '{text}'."),
    };

    private static string? TextOf(IReadOnlyList<AccessGrant> grants) =>
        grants.Count == 0 ? null : string.Join(' ', grants.Select(grant => $"{grant.Area}:{grant.Level}:{grant.Prefix}"));
}
