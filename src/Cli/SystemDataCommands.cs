using System.Globalization;
using System.Text.Json.Nodes;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>The values, channels and locks of an attached Redis.</summary>
internal static class SystemDataCommands
{
    private static readonly Argument<string> Name = Word("system", "The name of the attached Redis.");
    private static readonly Argument<string> Key = Word("key", "The key.");
    private static readonly Argument<string> Channel = Word("channel", "The channel.");
    private static readonly Argument<string> Value = Word("value", "The value, exactly as written. Default: standard input.", isOptional: true);
    private static readonly Option<bool> Base64 = Flag<bool>("--base64", "Values are bytes in base64.");
    private static readonly Option<TimeSpan?> Ttl = Duration("--ttl", "Delete the key after this time. Default: keep its remaining TTL.");
    private static readonly Option<bool> NoTtl = Flag<bool>("--no-ttl", "Remove the key's TTL.");
    private static readonly Option<string> Expected = Flag<string>("--expected", "The value that the key must have.");
    private static readonly Option<bool> IfAbsent = Flag<bool>("--if-absent", "The key must not exist.");
    private static readonly Option<uint?> Count = Flag<uint?>("--count", "Stop after this many messages. Default: run until interrupted.");
    private static readonly Option<string> Owner = new("--owner") { Description = "Identifies the holder.", Required = true };
    private static readonly Option<long> Token = new("--fencing-token") { Description = "The token that acquire printed.", Required = true };
    private static readonly Option<TimeSpan?> LockTtl = Duration("--ttl", "The lock expires after this time. Default: 30s.");

    public static Command AddTo(Command system)
    {
        system.Subcommands.Add(new Command("get", "Prints the value of a string key.") { Name, Key, Base64 }.Runs(GetAsync));
        system.Subcommands.Add(new Command("set", "Writes a string key.") { Name, Key, Value, Ttl, NoTtl, Base64 }.Runs(SetAsync));
        system.Subcommands.Add(new Command("delete", "Deletes a string key.") { Name, Key }.Runs(DeleteAsync));
        system.Subcommands.Add(new Command("cas", "Writes a string key only if it has the expected value (compare-and-swap).")
        {
            Name, Key, Value, Expected, IfAbsent, Ttl, NoTtl, Base64,
        }.Runs(SwapAsync));
        system.Subcommands.Add(new Command("publish", "Publishes a message, and prints the number of receivers.") { Name, Channel, Value, Base64 }
            .Runs(PublishAsync));
        system.Subcommands.Add(new Command("subscribe", "Prints the messages of a channel as they arrive.") { Name, Channel, Count }.Runs(SubscribeAsync));
        system.Subcommands.Add(new Command("acquire", "Acquires a lock without waiting, and prints its fencing token.") { Name, Key, Owner, LockTtl }
            .Runs(AcquireAsync));
        system.Subcommands.Add(new Command("renew", "Extends a lock.") { Name, Key, Owner, Token, LockTtl }.Runs(RenewAsync));
        system.Subcommands.Add(new Command("release", "Releases a lock.") { Name, Key, Owner, Token }.Runs(ReleaseAsync));
        return system;
    }

    private static async Task GetAsync(Call call)
    {
        var found = await call.Client.GetSystemValueAsync(call.Get(Name), call.Get(Key), EncodingOf(call), call.Stop)
            ?? throw new ExitException(Exit.NotFound, $"The key '{call.Get(Key)}' does not exist in '{call.Get(Name)}'.");
        call.Print(found, found.Encoding == EncodingOf(call) || call.Get(Call.Format) == "json" ? Call.TextOf(found.Value)
            : throw new ExitException(Exit.Failed, "The value is binary. Read it with --base64."));
    }

    private static async Task SetAsync(Call call)
    {
        var keepsTtl = KeepsTtl(call);
        var request = new SetSystemValueRequest(await ValueAsync(call), EncodingOf(call), MsOf(call.Get(Ttl)), keepsTtl);
        call.Print(await call.Client.SetSystemValueAsync(call.Get(Name), call.Get(Key), request, null, call.Reason, call.Stop), "OK");
    }

    private static async Task DeleteAsync(Call call)
    {
        var deleted = await call.Client.DeleteSystemValueAsync(call.Get(Name), call.Get(Key), null, call.Reason, call.Stop);
        call.Print(deleted, deleted.Existed ? "1" : "0");
    }

    private static async Task SwapAsync(Call call)
    {
        if (call.Get(IfAbsent) == call.Has(Expected))
        {
            throw new ExitException(Exit.Usage, "Specify either --expected or --if-absent.");
        }

        var (keepsTtl, encoding) = (KeepsTtl(call), EncodingOf(call));
        var request = new SwapSystemValueRequest(JsonOf(call.Get(Expected)), await ValueAsync(call), encoding, encoding, MsOf(call.Get(Ttl)), keepsTtl);
        call.Print(await call.Client.SwapSystemValueAsync(call.Get(Name), call.Get(Key), request, null, call.Reason, call.Stop), "OK");
    }

    private static async Task PublishAsync(Call call)
    {
        var request = new PublishToChannelRequest(await ValueAsync(call), EncodingOf(call));
        var published = await call.Client.PublishToChannelAsync(call.Get(Name), call.Get(Channel), request, null, call.Reason, call.Stop);
        call.Print(published, published.Receivers.ToString(CultureInfo.InvariantCulture));
    }

    private static async Task SubscribeAsync(Call call)
    {
        var left = call.Get(Count) ?? long.MaxValue;
        await foreach (var each in call.Client.SubscribeToChannelAsync(call.Get(Name), call.Get(Channel), RecordEncodings.Text, call.Stop))
        {
            var loss = each.IsInterrupted ? "The subscription was interrupted, so messages may be missing."
                : each.Missed > 0 ? $"Messages dropped because they were not read in time: {each.Missed}."
                : null;
            if ((each.Warning ?? loss) is { } notice)
            {
                Call.Complain(notice);
            }

            foreach (var message in each.Messages.TakeWhile(_ => left > 0))
            {
                call.PrintRow(message, (message.Encoding == RecordEncodings.Base64 ? "base64:" : "") + Call.TextOf(message.Value));
                left--;
            }

            if (left == 0)
            {
                return;
            }
        }
    }

    private static async Task AcquireAsync(Call call) => Print(call, await call.Client.AcquireSystemLockAsync(
        call.Get(Name), call.Get(Key), new(call.Get(Owner)!, MsOf(call.Get(LockTtl))), null, call.Reason, call.Stop));

    private static async Task RenewAsync(Call call) => Print(call, await call.Client.RenewSystemLockAsync(
        call.Get(Name), call.Get(Key), new(call.Get(Owner)!, call.Get(Token), MsOf(call.Get(LockTtl))), call.Reason, call.Stop));

    private static async Task ReleaseAsync(Call call) => call.Print(
        await call.Client.ReleaseSystemLockAsync(call.Get(Name), call.Get(Key), new(call.Get(Owner)!, call.Get(Token)), null, call.Reason, call.Stop), "OK");

    private static void Print(Call call, SystemLockGrant grant) => call.Print(grant, grant.FencingToken.ToString(CultureInfo.InvariantCulture));

    private static string EncodingOf(Call call) => call.Get(Base64) ? RecordEncodings.Base64 : RecordEncodings.Text;

    private static bool KeepsTtl(Call call) => !call.Resets(NoTtl, Ttl) && !call.Has(Ttl);

    private static long? MsOf(TimeSpan? duration) => (long?)duration?.TotalMilliseconds;

    private static async Task<JsonElement> ValueAsync(Call call) => JsonOf(await OrInputAsync(call.Get(Value), call.Stop));

    private static JsonElement JsonOf(string? text) => JsonElement.Parse(JsonValue.Create(text)?.ToJsonString() ?? "null");
}
