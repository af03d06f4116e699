using System.CommandLine;
using Quorate.Contracts;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary><c>quorate system lag</c>. A value that is unknown or only a bound is printed as such.</summary>
internal static class LagCommand
{
    private const int PageSize = 500;

    private static readonly Argument<string> Name = Word("system", "The name of the attached system.");
    private static readonly Option<string> Group = Flag<string>("--group", "Only this consumer group or replica.");
    private static readonly Option<string> Topic = Flag<string>("--topic", "Only this topic or stream.");
    private static readonly Option<bool> Partitions = Flag<bool>("--partitions", "One line for each partition.");

    public static Command Create() =>
        new Command("lag", "Prints the lag of consumer groups and replicas, as of the last poll.")
        {
            Name, Group, Topic, Partitions,
        }.Runs(RunAsync);

    private static async Task RunAsync(Call call)
    {
        var rows = await ReadAsync(call);
        var systems = await call.Client.ListSystemsAsync(call.Stop);
        var system = systems.Items.FirstOrDefault(each => each.Name == call.Get(Name))
            ?? throw new ExitException(Exit.NotFound, $"There is no system '{call.Get(Name)}'.");
        foreach (var gap in system.Gaps)
        {
            Call.Complain($"Warning: {gap.Request}: {gap.Why}");
        }

        if (system.Freshness is not (SystemFreshness.Live or SystemFreshness.Partial))
        {
            throw new ExitException(
                Exit.Unavailable, $"The lag is unknown, because '{system.Name}' is {system.Freshness}.");
        }

        if (rows is [] && (call.Get(Group) ?? call.Get(Topic)) is not null)
        {
            throw new ExitException(Exit.NotFound, "No known group matches --group and --topic.");
        }

        var page = new Page<SystemLag>(rows, null, rows.Count);
        if (call.Get(Partitions))
        {
            call.PrintTable(
                page, ["GROUP", "TOPIC", "STATE", "PARTITION", "OFFSET", "END", "LAG"], rows.SelectMany(PartitionsOf));
            return;
        }

        string[] columns = ["GROUP", "TOPIC", "STATE", "LAG", "UNIT", "SECONDS", "MEMBERS"];
        call.PrintTable(page, columns, rows.Select(row => new object?[]
        {
            row.Name, row.Reads, row.State, LagOf(row), row.Unit, SecondsOf(row), row.Members,
        }));
    }

    private static async Task<List<SystemLag>> ReadAsync(Call call)
    {
        List<SystemLag> rows = [];
        string? cursor = null;
        do
        {
            var page = await call.Client.ListSystemRowsAsync<SystemLag>(
                call.Get(Name), PageSize, cursor, cancellation: call.Stop);
            rows.AddRange(page.Items);
            cursor = page.NextCursor;
        }
        while (cursor is not null);
        return rows.FindAll(
            row => row.Name == (call.Get(Group) ?? row.Name) && row.Reads == (call.Get(Topic) ?? row.Reads));
    }

    private static IEnumerable<object?[]> PartitionsOf(SystemLag row)
    {
        if (row.Parts is [])
        {
            return [[row.Name, row.Reads, row.State, null, null, null, null]];
        }

        return row.Parts.Select(part => new object?[]
        {
            row.Name, row.Reads, row.State, part.Partition, part.Cursor ?? $"{part.Position}", part.End,
            LagOf(row with { Parts = [part] }),
        });
    }

    private static string? LagOf(SystemLag row) => row switch
    {
        { State: SystemStates.Unknown } or { Parts: [] } or { IsAtLeast: true, Behind: 0 } => null,
        _ => Bounded(row.Behind, row.IsCountCapped),
    };

    private static string? SecondsOf(SystemLag row) => row switch
    {
        { State: SystemStates.Unknown } or { IsAtLeast: true, BehindSeconds: 0 } => null,
        _ => Bounded((long)row.BehindSeconds, row.IsAtLeast),
    };

    private static string Bounded(long number, bool isAtLeast) => isAtLeast ? $">={number}" : $"{number}";
}
