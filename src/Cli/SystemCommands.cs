using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Attached systems and their records.</summary>
internal static class SystemCommands
{
    private const int MaxStrictRecords = 1000;
    private const int BatchRecords = 100;

    private static readonly Argument<string> Name = Word("system", "The name of the attached system.");
    private static readonly Argument<string> Topic = Word("topic", "The Kafka topic or Redis stream.");
    private static readonly Argument<string> Value = Word(
        "value", "The value, stored exactly as written. Default: one record for each line of standard input that is not empty.", isOptional: true);
    private static readonly Option<string> Key = Flag<string>("--key", "The key of the records.");
    private static readonly Option<int?> Partition = Flag<int?>("--partition", "The partition of the records.");
    private static readonly Option<string[]> NewHeaders = Flag<string[]>("--header", "A header, as name=value. Can be repeated.");
    private static readonly Option<bool> Base64 = Flag<bool>("--base64", "Each value is bytes in base64, on one line.");
    private static readonly Option<bool> Tombstone = Flag<bool>("--tombstone", "Write one record without a value. Requires --key.");
    private static readonly Option<bool> Strict = Flag<bool>(
        "--strict",
        "Write nothing unless all records fit the topic's subjects. The input is one batch of up to 1,000 records.");
    private static readonly Option<bool> Raw = Flag<bool>(
        "--raw", "Write records that do not fit the topic's subjects, with a warning.");
    private static readonly SchemaOptions ValueSchema = new("--", "value");
    private static readonly SchemaOptions KeySchema = new("--key-", "key");
    private static readonly Option<string> Group = new("--group") { Description = "The consumer group.", Required = true };
    private static readonly Option<uint?> Count = Flag<uint?>("--count", "Stop after this many records. Default: run until interrupted.");
    private static readonly Option<string> Position = Flag<string>("--position", "latest (default), earliest, an offset, an entry id, or 0:17,1:4.");
    private static readonly Option<DateTimeOffset?> From = Flag<DateTimeOffset?>("--from", "Start at this time, such as 2026-05-01T12:30:00Z.");
    private static readonly Option<int?> Newest = Flag<int?>("--newest", "Start at this many of the newest records.");
    private static readonly Option<string> Until = Flag<string>("--until", "Stop at a position, or at the current end of the topic with 'end'.");
    private static readonly Option<DateTimeOffset?> To = Flag<DateTimeOffset?>("--to", "Stop before the first record at or after this time.");
    private static readonly Option<string> Header = Flag<string>("--header", "Only records with this header: name or name=value.");
    private static readonly Option<string> Field = Flag<string>("--field", "Only records with this JSON field: customer.id or customer.id=7.");
    private static readonly Option<string> Text = Flag<string>("--text", "Only records that contain this string, ignoring case.");
    private static readonly Option<string> KeyType = Flag<string>(
        "--key-type", "Read Kafka's keys as short, integer, long, float, double, uuid-text or uuid-bytes.");
    private static readonly Option<string> ValueType = Flag<string>("--value-type", "Read the values as one of the same types.");
    private static readonly Option<string> WantedValue = Flag<string>("--value", "Only records with this value. Requires --value-type.");

    public static Command Create() => new("system", "Lists and repairs attached systems, and uses their records, values, channels and locks.")
    {
        new Command("list", "Lists the systems, their state, and what each allows.").Runs(ListAsync),
        LagCommand.Create(),
        ActionCommand.Create(),
        ProduceCommand().Runs(ProduceAsync),
        new Command("consume", "Prints the records of a consumer group, and acknowledges each printed batch.")
        {
            Name, Topic, Group, Count, KeyType, ValueType,
        }.Runs(ConsumeAsync),
        new Command("tail", "Prints records as they arrive. Commits nothing.")
        {
            Name, Topic, Position, From, Newest, Until, To, Key, Header, Field, Text, Partition, Count, KeyType, ValueType, WantedValue,
        }.Runs(TailAsync),
    };

    private static Command ProduceCommand()
    {
        var command = new Command("produce", "Writes records, and prints their positions.")
        {
            Name, Topic, Value, Key, NewHeaders, Partition, Base64, Tombstone, Strict, Raw,
        };
        ValueSchema.AddTo(command);
        KeySchema.AddTo(command);
        return command;
    }

    private static async Task ListAsync(Call call)
    {
        var systems = await call.Client.ListSystemsAsync(call.Stop);
        call.PrintTable(systems, ["NAME", "KIND", "STATE", "ADDRESS", "ALLOWS"], systems.Items.Select(system =>
            new object?[] { system.Name, system.Kind, system.Freshness, system.Address, string.Join(',', system.Actions.Concat(system.Capabilities ?? [])) }));
    }

    private static async Task ProduceAsync(Call call)
    {
        if (call.Get(Tombstone) && (call.Get(Value) is not null || call.Get(Key) is null))
        {
            throw new ExitException(Exit.Usage, "--tombstone takes a --key and no value.");
        }

        var headers = Array.ConvertAll(call.Get(NewHeaders) ?? [], header => header.Split('=', 2) is [[_, ..] name, var text]
            ? new RawRecordHeader(name, Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(text)))
            : throw new ExitException(Exit.Usage, $"--header must be name=value, but is '{header}'."));
        var isRaw = call.Resets(Raw, Strict) || (call.Has(Strict) && !call.Get(Strict));
        var isSingle = call.Get(Tombstone) || call.Get(Value) is not (null or "-");
        IEnumerable<string?> values = isSingle
            ? new[] { call.Get(Value) }
            : StandardStreams.Lines().Where(line => line.Length > 0);
        if (call.Get(Strict))
        {
            var records = values.Select(value => RecordOf(call, value) with { RawHeaders = headers });
            var batch = await Task.Run(() => records.Take(MaxStrictRecords + 1).ToList()).WaitAsync(call.Stop);
            await ProduceStrictlyAsync(call, batch);
            return;
        }

        string? lastWarning = null;
        var (each, written) = (values.GetEnumerator(), 0L);
        try
        {
            while (await Task.Run(each.MoveNext).WaitAsync(call.Stop))
            {
                var record = RecordOf(call, each.Current) with { RawHeaders = headers };
                var request = new ProduceRequest([record]) { Strict = isRaw ? false : null };
                var response = await call.Client.ProduceBatchAsync(
                    call.Get(Name), call.Get(Topic), request, null, call.Reason, call.Stop);
                if (response.Warning is { } warning && warning != lastWarning)
                {
                    Call.Complain(warning.Replace("'records[0]", $"'records[{written}]", StringComparison.Ordinal));
                }

                lastWarning = response.Warning;
                var result = response.Results[0];
                var position = result.Position
                    ?? throw new ExitException(Exit.Failed, $"The record {(result.MayBeWritten ? "may not have been" : "was not")} written: {result.Error}");
                written++;
                call.Print(result, position);
            }
        }
        catch (Exception error) when (!isSingle && ExitException.CodeOf(error) is { } code)
        {
            // Each record is a request of its own, so the gateway's index is always 0.
            var message = error.Message.Replace("'records[0]", $"'records[{written}]", StringComparison.Ordinal);
            throw new ExitException(
                code, $"{message.TrimEnd('.')}. Stopped at this point; records written: {written}.");
        }
    }

    private static async Task ProduceStrictlyAsync(Call call, List<NewRecord> records)
    {
        if (records.Count > MaxStrictRecords)
        {
            throw new ExitException(Exit.Usage, $"--strict takes up to {MaxStrictRecords} records. Nothing was sent.");
        }

        if (records is [])
        {
            return;
        }

        var response = await call.Client.ProduceRecordsAsync(
            call.Get(Name), call.Get(Topic), records, null, call.Reason, call.Stop);
        if (response.Warning is { } warning)
        {
            Call.Complain(warning);
        }

        foreach (var (i, result) in response.Results.Index())
        {
            if (result.Position is { } position)
            {
                call.Print(result, position);
                continue;
            }

            var outcome = result.MayBeWritten ? "may not have been" : "was not";
            Call.Complain($"'records[{i}]' {outcome} written: {result.Error}");
        }

        if (response.Failed > 0)
        {
            throw new ExitException(Exit.Failed, $"Records that failed: {response.Failed} of {records.Count}.");
        }
    }

    private static NewRecord RecordOf(Call call, string? value)
    {
        var encoding = call.Get(Base64) ? RecordEncodings.Base64 : null;
        return new(ValueSchema.JsonOf(call, value), KeySchema.JsonOf(call, call.Get(Key)), encoding)
        {
            Partition = call.Get(Partition),
            Schema = ValueSchema.ChoiceOf(call),
            KeySchema = KeySchema.ChoiceOf(call),
        };
    }

    private static async Task ConsumeAsync(Call call)
    {
        for (var left = call.Get(Count) ?? long.MaxValue; left > 0;)
        {
            var request = new ConsumeRecordsRequest(call.Get(Group)!, (int)Math.Min(left, BatchRecords), Outages.LongPollMs)
            {
                KeyType = call.Get(KeyType),
                ValueType = call.Get(ValueType),
            };
            var batch = await call.Client.ConsumeRecordsAsync(call.Get(Name), call.Get(Topic), request, call.Stop);
            left -= Print(call, batch.Records, batch.Missed, batch.Warning, left);
            if (batch.Receipt is { } receipt)
            {
                await (Signals.IsOutputClosed()
                    ? throw new ExitException(Exit.Failed, "Standard output was closed. The last batch will be delivered again.")
                    : call.Client.AckRecordsAsync(call.Get(Name), call.Get(Topic), receipt));
            }
        }
    }

    private static async Task TailAsync(Call call)
    {
        var left = call.Get(Count) ?? long.MaxValue;
        var start = new TailOptions(call.Get(Position), call.Get(From), call.Get(Key), call.Get(Header), call.Get(Field), call.Get(Text), call.Get(Partition))
        {
            KeyType = call.Get(KeyType),
            ValueType = call.Get(ValueType),
            Value = call.Get(WantedValue),
        };
        (start, var undecoded) = (start with { Newest = call.Get(Newest), Until = call.Get(Until), To = call.Get(To) }, 0L);
        var hasOmissions = false;
        await foreach (var message in call.Client.TailRecordsAsync(call.Get(Name), call.Get(Topic), start, call.Stop))
        {
            hasOmissions |= message.Missed.Count > 0 || message.Progress is { Undecoded: > 0 } or { Unreached: not null };
            if (message.Progress.Undecoded > undecoded)
            {
                undecoded = message.Progress.Undecoded;
                Call.Complain($"Records that could not be decoded and searched: {undecoded}. The last was {message.Progress.UndecodedReason}");
            }

            if ((left -= Print(call, message.Records, message.Missed, message.Warning, left)) == 0)
            {
                return;
            }
        }

        if (hasOmissions)
        {
            throw new ExitException(Exit.Failed, "The result is incomplete, for the reasons above.");
        }
    }

    /// <returns>The number of printed records.</returns>
    private static int Print(Call call, IReadOnlyList<SystemRecord> records, IReadOnlyList<MissedRecords> missed, string? warning, long max)
    {
        foreach (var notice in missed.Select(range => $"Skipped from {range.From} to {range.To} ({range.Cause}).").Append(warning).OfType<string>())
        {
            Call.Complain(notice);
        }

        var count = (int)Math.Min(records.Count, max);
        foreach (var record in records.Take(count))
        {
            if ((record.DecodedValue?.Error ?? record.DecodedKey?.Error) is { } error)
            {
                Call.Complain($"{record.Position}: {error}");
            }

            var (key, value) = (TextOf(record.DecodedKey, record.Key, record.KeyEncoding), TextOf(record.DecodedValue, record.Value, record.Encoding));
            call.PrintRow(record, record.Position, key, value ?? "(tombstone)");
        }

        return count;
    }

    private static string? TextOf(DecodedData? decoded, JsonElement? value, string? encoding) => decoded is { Error: null } ? Call.TextOf(decoded.Json)
        : value is null ? null : (encoding == RecordEncodings.Base64 ? "base64:" : "") + Call.TextOf(value);
}
