using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

internal static class KvCommands
{
    private static readonly Argument<string> Key = Word("key", "The key, such as shop/limit.");
    private static readonly Argument<string> Prefix = Word("prefix", "The key prefix. Default: all keys.", isOptional: true);
    private static readonly Argument<string> Value = Word(
        "value", "The value: JSON, or otherwise a string. Default: read from standard input.", isOptional: true);
    private static readonly Argument<long?> Revision = new("revision")
    {
        Description = "The revision to restore. Default: the value before the last change.", Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Option<bool> AsString = Flag<bool>("--string", "Store the value as a string, even if it is valid JSON.");
    private static readonly Option<long?> IfRevision = Flag<long?>(
        "--if-revision", "Write only if the key has this revision (compare-and-swap). 0 means that the key must not exist.");
    private static readonly Option<TimeSpan?> Ttl = Duration("--ttl", "Delete the key after this time. Default: keep its remaining TTL.");
    private static readonly Option<bool> NoTtl = Flag<bool>("--no-ttl", "Remove the key's TTL.");
    private static readonly Option<bool> NoSession = Flag<bool>("--no-session", "Detach the key from its session.");

    public static Command Create() => new("kv", "Reads, writes and watches keys.")
    {
        new Command("get", "Prints the value of a key.") { Key }.Runs(GetAsync),
        new Command("put", "Writes a value, and prints its revision. Keeps the TTL and session.") { Key, Value, AsString, IfRevision, Ttl, NoTtl, NoSession }
            .Writes(PutAsync),
        new Command("delete", "Deletes a key.") { Key, IfRevision }
            .Writes(async call => call.Print(await call.Client.DeleteKeyAsync(call.Get(Key), call.Get(IfRevision), call.Reason, call.Stop), "Deleted.")),
        new Command("list", "Lists keys.") { Prefix }.Runs(ListAsync),
        new Command("watch", "Prints the current keys, then each change.") { Prefix }.Runs(WatchAsync),
        new Command("history", "Lists the retained revisions of a key, newest first.") { Key }.Runs(HistoryAsync),
        new Command("rollback", "Restores an earlier value. Fails if the key is changed concurrently.") { Key, Revision, IfRevision }.Writes(RollBackAsync),
        KeyTransferCommands.Export(),
        KeyTransferCommands.Import(),
    };

    private static async Task GetAsync(Call call)
    {
        var key = await call.Client.GetKeyAsync(call.Get(Key), call.Stop);
        call.Print(key, Call.TextOf(key.Value));
    }

    private static async Task PutAsync(Call call)
    {
        var dropsTtl = call.Resets(NoTtl, Ttl);
        var value = JsonText.Parse(await OrInputAsync(call.Get(Value), call.Stop), call.Get(AsString));
        var writer = new KeyWriter(call.Client, call.Get(Key), call.Reason, call.Get(Ttl), dropsTtl, call.Get(NoSession));
        var (written, keptLifetime) = await writer.WriteAsync(value, call.Get(IfRevision), call.Stop);
        call.Print(written, $"{written.Revision}");
        if (keptLifetime)
        {
            Call.Complain($"'{written.Key}' keeps its TTL or session, and will expire with it. --no-ttl and --no-session remove them.");
        }
    }

    private static async Task ListAsync(Call call)
    {
        var keys = await KeysAsync(call);
        call.PrintTable(keys, ["KEY", "REVISION", "MODIFIED", "VALUE"], keys.Select(key => new object?[] { key.Key, key.Revision, key.ModifiedAt, Shown(key) }));
    }

    private static async Task WatchAsync(Call call)
    {
        await foreach (var message in call.Client.WatchAsync($"{Routes.WatchKeys}?prefix={Uri.EscapeDataString(call.Get(Prefix) ?? "")}", call.Stop))
        {
            if (message.Kind == LiveKinds.Missed)
            {
                Call.Complain("Some changes were missed. The current keys follow.");
                continue;
            }

            var payload = message.Payload.Deserialize(ClientJson.Of<KvWatchPayload>())!;
            foreach (var key in payload.Items)
            {
                call.PrintRow(key, key.Revision, "is", key.Key, Shown(key));
            }

            foreach (var change in payload.Changes)
            {
                call.PrintRow(change, change.Revision, change.Change, change.Key, Shown(change.Item));
            }
        }
    }

    private static async Task HistoryAsync(Call call)
    {
        var history = await RevisionsAsync(call);
        call.PrintTable(history, ["REVISION", "CHANGE", "AT", "REASON", "VALUE"], history.Select(each => new object?[] { each.Revision, each.Change, each.At, each.Reason, each.Truncated ? Large(each.Size) : each.Value }));
    }

    private static async Task RollBackAsync(Call call)
    {
        var history = await RevisionsAsync(call);
        var wanted = (call.Get(Revision) is { } number ? history.Where(each => each.Revision == number) : history.Skip(1)).FirstOrDefault(each => each.Change == KeyChangeKinds.Put)
            ?? throw new ExitException(Exit.NotFound, $"The history of '{call.Get(Key)}' has no such value.");
        wanted = await call.Client.GetKeyRevisionAsync(call.Get(Key), wanted.Revision, call.Stop);
        var (reason, wasPermanent) = (call.Reason ?? $"rollback to revision {wanted.Revision}", wanted.Permanent == true);
        var writer = new KeyWriter(call.Client, call.Get(Key), reason, DropsTtl: wasPermanent, DropsSession: wasPermanent);
        var latest = history[0].Change == KeyChangeKinds.Put ? history[0].Revision : 0;

        // The gateway's response escapes characters, which would make the stored value larger than it was.
        var value = JsonElement.Parse(JsonText.Of(wanted.Value));
        var (written, keptLifetime) = await writer.WriteAsync(value, call.Get(IfRevision) ?? latest, call.Stop);
        call.Print(written, $"{written.Revision}");
        if (keptLifetime)
        {
            Call.Complain($"'{written.Key}' keeps its TTL or session, and will expire with it. 'kv put --no-ttl --no-session' removes them.");
        }
        else if (wanted.Permanent == false)
        {
            Call.Complain($"Revision {wanted.Revision} had a TTL or a session, but '{written.Key}' is now permanent. 'kv put --ttl' sets a TTL.");
        }
    }

    private static object? Shown(KeyView? key) => key is { Truncated: true } ? Large(key.Size) : key?.Value;

    private static string Large(long size) => $"({size} bytes)";

    private static Task<IReadOnlyList<KeyView>> KeysAsync(Call call) => Answers.AllAsync(cursor => call.Client.ListKeysAsync(call.Get(Prefix), Answers.PageSize, cursor, cancellation: call.Stop));

    private static Task<IReadOnlyList<KeyRevisionView>> RevisionsAsync(Call call) => Answers.AllAsync(cursor => call.Client.GetKeyHistoryAsync(call.Get(Key), cursor: cursor, cancellation: call.Stop));
}
