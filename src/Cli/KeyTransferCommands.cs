
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary><c>quorate kv export</c> and <c>quorate kv import</c>.</summary>
internal static class KeyTransferCommands
{
    private static readonly Argument<string> Prefix = Word("prefix", "Default: all keys.", isOptional: true);
    private static readonly Argument<string> Source = Word("file", "A JSON file. Default: the standard input.", isOptional: true);
    private static readonly Option<string> Target = Flag<string>("--file", "Replace this file once the export is complete. Only you can read it. Default: the standard output.");
    private static readonly Option<bool> DryRun = Flag<bool>("--dry-run", "Show the changes and what would prevent them, without applying them.");
    private static readonly Option<string> StripPrefix = Flag<string>("--strip-prefix", "Remove this prefix from every key. All keys must have it.");
    private static readonly Option<string> AddPrefix = Flag<string>("--add-prefix", "Prepend this prefix to every key.");
    private static readonly Option<string> Values = Flag<string>(
        "--values", "How to store the values of etcd or Consul. Default: auto, which is JSON if the text is JSON, and otherwise a string.")
        .AcceptOnlyFromAmong(ForeignKeys.Auto, ForeignKeys.AsString, ForeignKeys.AsBase64);
    private static readonly Option<TimeSpan?> LeaseTtl = Duration("--lease-ttl", "The TTL for keys with an etcd lease or Consul session. Default: skip them.");

    public static Command Export() =>
        new Command("export", "Writes keys and their remaining TTLs as JSON. Skips keys that belong to a session.") { Prefix, Target }.Runs(ExportAsync);

    public static Command Import() => new Command("import", "Creates and updates keys from a JSON file, which may come from etcd or Consul. Deletes no keys.")
    {
        Source, DryRun, StripPrefix, AddPrefix, Values, LeaseTtl,
    }.Runs(ImportAsync);

    private static async Task ExportAsync(Call call)
    {
        KeyExport done = null!;
        if (call.Get(Target) is { } path and not "-")
        {
            await PrivateFile.ReplaceAsync(path, WriteAsync);
        }
        else
        {
            await using var output = Console.OpenStandardOutput();
            await WriteAsync(output);
        }

        Call.Complain($"Keys exported: {done.Exported}.{(done.SessionKeys > 0 ? $" Skipped because they belong to a session: {done.SessionKeys}." : "")}");

        async Task WriteAsync(Stream stream) =>
            done = await KeyExport.WriteAsync(call.Client, call.Get(Prefix) ?? "", stream, Progress("Read"), call.Stop);
    }

    private static async Task ImportAsync(Call call)
    {
        var entries = KeyFile.Place(await ReadAsync(call), call.Get(StripPrefix) ?? "", call.Get(AddPrefix) ?? "");
        var import = await KeyImport.PreviewAsync(call.Client, entries, Progress("Compared"), call.Stop);
        if (!import.IsChecked)
        {
            Call.Complain("This gateway is too old to check sizes, permissions, the quota and meters in advance.");
        }

        // A dry run also compares a file with the cluster, for which reading is enough.
        if (call.Get(DryRun) && import.Obstacles.Find(IsDenial) is { } denial)
        {
            var denied = import.Obstacles.RemoveAll(IsDenial);
            Call.Complain($"Keys that this account cannot import: {denied}. The first is '{denial.Key}' ({denial.Code}). {denial.Detail}");
        }

        if (import.Obstacles is [var obstacle, ..] && (call.Get(DryRun) || !import.CanStart))
        {
            Report(call, import, import.Obstacles.ToDictionary(each => each.Key, each => each.Code), dryRun: true);
            throw new ExitException(
                IsDenial(obstacle) ? Exit.Denied : Exit.Failed,
                $"Nothing was imported. Keys that cannot be written: {import.Obstacles.Count}. The first is '{obstacle.Key}' ({obstacle.Code}). "
                    + obstacle.Detail);
        }

        if (!call.Get(DryRun))
        {
            try
            {
                await import.ApplyAsync(call.Reason, Progress("Processed"), call.Stop);
            }
            catch (Exception error) when (error is OperationCanceledException || ExitException.CodeOf(error) is not null)
            {
                Call.Complain($"The import stopped. Keys confirmed as written: {import.Written}. Repeat the command to write the rest.");
                throw;
            }
        }

        Report(call, import, import.Rejected.ToDictionary(failure => failure.Key, failure => failure.Code), call.Get(DryRun));
        if (import.Rejected.Count > 0)
        {
            var (first, count) = (import.Rejected[0], import.Rejected.Count);
            throw new ExitException(
                import.Rejected.TrueForAll(failure => failure.Code == ErrorCodes.RevisionMismatch) ? Exit.Conflict : Exit.Failed,
                $"Keys not written: {count}. The first is '{first.Key}' ({first.Code}).");
        }
    }

    private static bool IsDenial(KeyObstacle obstacle) =>
        obstacle.Code is ErrorCodes.Forbidden or ErrorCodes.MemberDenied or ErrorCodes.AgreementRequired;

    private static async Task<List<KeyFileEntry>> ReadAsync(Call call)
    {
        var leaseTtlMs = (long?)call.Get(LeaseTtl)?.TotalMilliseconds;
        var foreign = leaseTtlMs is < 1 or > KeyFile.MaxTtlMs
            ? throw new ExitException(Exit.Usage, "--lease-ttl must be from 1ms to 365d.")
            : new ForeignKeys(call.Get(Values) ?? ForeignKeys.Auto, leaseTtlMs);
        var entries = KeyFile.Parse(await FileOrInputAsync(call.Get(Source), call.Stop), foreign);
        if (!foreign.IsConverted && entries.Count > 0 && (call.Has(Values) || call.Has(LeaseTtl)))
        {
            throw new ExitException(Exit.Usage, "--values and --lease-ttl apply only to the output of etcd or Consul.");
        }

        if (foreign.Leased > 0)
        {
            Call.Complain($"Keys skipped because they have a lease or session, whose TTL is not in the file: {foreign.Leased}. --lease-ttl imports them.");
        }

        if (foreign.Flagged > 0)
        {
            Call.Complain($"Keys whose Consul flags are not imported: {foreign.Flagged}.");
        }

        return entries;
    }

    /// <param name="errors">Error codes by key.</param>
    private static void Report(Call call, KeyImport import, Dictionary<string, string> errors, bool dryRun)
    {
        var changes = import.Changes.Select(item => new Change(
            item.Entry.Key, item.Current is null ? "create" : "update", item.Current is null ? null : KeyExport.ValueOf(item.Current), item.Entry.Value,
            item.Entry.TtlMs, errors.GetValueOrDefault(item.Entry.Key))).ToList();
        var (created, updated) = (Count("create"), Count("update"));
        var unchanged = import.Count(KeyImportAction.Unchanged);
        call.PrintTable(
            new { dryRun, created, updated, unchanged, failed = errors.Count, changes },
            ["KEY", "CHANGE", "BEFORE", "AFTER", "TTL_MS"],
            changes.Select(each => new object?[] { each.Key, each.Error ?? each.Action, Excerpt(each.Before), Excerpt(each.After), each.TtlMs }),
            dryRun ? $"Dry run: {created} to create, {updated} to update, {unchanged} unchanged."
                : $"{created} created, {updated} updated, {unchanged} unchanged.");

        int Count(string action) => changes.Count(each => each.Action == action && each.Error is null);
    }

    private static string? Excerpt(JsonElement? value)
    {
        const int MaxRunes = 60;
        var runes = value is null ? null : JsonText.Of(value).EnumerateRunes().Take(MaxRunes + 1).ToList();
        return runes is null ? null : string.Concat(runes.Take(MaxRunes)) + (runes.Count > MaxRunes ? "…" : "");
    }

    /// <summary>Reports on standard error at every tenth of the work. Work that ends with its first step reports nothing.</summary>
    private static Action<long, long> Progress(string verb)
    {
        var reported = -1L;
        return (done, total) =>
        {
            if ((done < total || reported >= 0) && done * 10 / Math.Max(total, 1) is var tenth && tenth > reported)
            {
                reported = tenth;
                Call.Complain($"{verb} {done} of {total} keys.");
            }
        };
    }

    private sealed record Change(string Key, string Action, JsonElement? Before, JsonElement After, long? TtlMs, string? Error);
}
