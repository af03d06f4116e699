namespace Quorate.Dashboard.Model;

/// <summary>Describes the lag of Kafka consumer groups. A lag that is unknown is never described as none.</summary>
internal static class LagWords
{
    /// <summary>A shorter time without an advance can be the interval between two commits.</summary>
    private static readonly TimeSpan NotableStill = TimeSpan.FromSeconds(30);

    /// <summary>
    /// What the lag of a row counts. The API calls the entries of a log and replicated changes records.
    /// </summary>
    public static string UnitOf(SystemLag row) => row switch
    {
        { Unit: not "records" } => row.Unit,
        { Reads: ProblemTarget.Log, Type: not "group" } => "entries",
        { System: SystemView.Own } => "changes",
        _ => row.Unit,
    };

    /// <summary>The row that needs attention most; null if there is no row.</summary>
    public static SystemLag? Worst(IEnumerable<SystemLag> rows) =>
        rows.MaxBy(row => (!row.IsDormant, SystemStates.Rank(row.State), row.Lost > 0, row.Behind));

    /// <summary>The partition whose next record has waited longest; null if the group has read everything.</summary>
    public static SystemPosition? Blocking(SystemLag row) =>
        row.Parts.Where(part => part.End > part.Position).MinBy(part => (part.NextAt ?? DateTimeOffset.MaxValue, part.Position - part.End));

    /// <summary>Whether a partition with unread records does not advance. Only the time up to the row's poll counts.</summary>
    public static bool StandsStill(SystemLag row, Text text, DateTimeOffset? now = null) =>
        row.StillSince is { } since && text.Elapsed(since, row.ReadAt ?? now) >= NotableStill;

    /// <summary>The states of a group that does not advance, before <c>reader_stuck</c> fires and while it is off.</summary>
    public static bool HasStillState(SystemLag row) =>
        row is { Type: "group", State: SystemStates.Behind or SystemStates.LostRecords };

    /// <summary>The partition in which the group waits for a producer's open transaction; null if there is none.</summary>
    /// <remarks>A short transaction in another partition must not hide a record that has waited longer.</remarks>
    public static SystemPosition? BlockedByTransaction(SystemLag row, Text text)
    {
        if (row.Members == 0 || row.IsDormant || !(row.IsHalted || StandsStill(row, text)))
        {
            return null;
        }

        var longest = Blocking(row);
        return row.Parts.FirstOrDefault(part => part.OpenTransactionAt is not null && (part.NextAt is null || part == longest));
    }

    /// <summary>Names a Kafka position, such as <c>3:1</c>. The id of a stream's entry is its own name.</summary>
    public static string Place(string position, Text text) =>
        position.Split(':') is [var partition, var offset] ? text["Records.Place", partition, offset] : position;

    /// <summary>The time until all the rows have no lag.</summary>
    /// <remarks>A dormant group counts only if there are no others.</remarks>
    public static string Drain(IReadOnlyList<SystemLag> rows, Text text) =>
        DrainOf(rows.All(row => row.IsDormant) ? rows : [.. rows.Where(row => !row.IsDormant)], text);

    private static string DrainOf(IReadOnlyList<SystemLag> rows, Text text)
    {
        var behind = rows.Where(row => row.Behind > 0).ToList();
        if (behind.Exists(IsNotDraining))
        {
            return text["Topic.NotDraining"];
        }

        var isUnknown = rows.Count == 0 || rows.Any(row => row.State == SystemStates.Unknown);
        if (isUnknown || behind.Exists(row => row.CaughtUpInSeconds is null))
        {
            return Format.Unknown;
        }

        return text.Seconds(rows.Max(row => row.CaughtUpInSeconds ?? 0));

        static bool IsNotDraining(SystemLag row) =>
            row.IsHalted || row.State == SystemStates.Slow || HasStillState(row);
    }

    /// <summary>One sentence about the worst row; null if every row is known to have no lag.</summary>
    public static string? Diagnosis(IEnumerable<SystemLag> rows, Text text) =>
        Diagnosis(Worst(rows), text) ?? Diagnosis(rows.FirstOrDefault(row => row.IsDormant), text);

    private static string? Diagnosis(SystemLag? worst, Text text) => worst switch
    {
        { State: SystemStates.Unknown } row => text["Topic.Diagnosis.Unknown", row.Name],
        { Dormant: { IsActive: false } idle } row =>
            text["Dormant.Diagnosis", row.Name, row.Reads, text.Age(idle.Since)],
        { Lost: { } lost } row => text["Topic.Diagnosis.Lost", row.Name, row.Reads, Format.Number(lost)],
        null or { Behind: 0 } => null,
        var row when BlockedByTransaction(row, text) is not null =>
            text["Topic.Diagnosis.Transaction", row.Name, row.Reads, RowWords.Behind(row, text)],
        { Caveats: { } caveats } row when caveats.Contains(SystemCaveats.NotAssigned) =>
            text["Topic.Diagnosis.Unassigned", row.Name, row.Reads, RowWords.Behind(row, text)],
        { State: SystemStates.Stopped or SystemStates.Stalled, Members: null } row =>
            text["Topic.Diagnosis.NotAdvancing", row.Name, row.Reads, RowWords.Behind(row, text)],
        { State: SystemStates.Stopped or SystemStates.Stalled or SystemStates.Slow } row =>
            text[$"Topic.Diagnosis.{row.State}", row.Name, row.Reads, RowWords.Behind(row, text)],
        { StillSince: { } since } row when StandsStill(row, text) => text[
            row.Members == 0 ? "Topic.Diagnosis.NoMembers" : "Topic.Diagnosis.Still",
            row.Name, row.Reads, RowWords.Behind(row, text), text.Age(since)],
        { CaughtUpInSeconds: { } seconds } row => text["Topic.Diagnosis.Draining", row.Name, row.Reads, RowWords.Behind(row, text), text.Seconds(seconds)],
        var row => text["Topic.Diagnosis.Behind", row.Name, row.Reads, RowWords.Behind(row, text)],
    };
}
