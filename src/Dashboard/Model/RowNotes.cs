namespace Quorate.Dashboard.Model;

/// <summary>The brief facts beside a row's state. They appear at once, while the state waits for the delay of a rule.</summary>
internal static class RowNotes
{
    public static List<string> Of(SystemRow row, Text text, DateTimeOffset now) =>
        [.. Signs(row, text, now).Append(LastAdvance(row, text, now)).OfType<string>()];

    /// <summary>The facts that can explain a backlog. Null stands for one that does not apply.</summary>
    public static string?[] Signs(SystemRow row, Text text, DateTimeOffset now) => row switch
    {
        { State: SystemStates.Unknown } => [],
        SystemLag { Type: "group" } group =>
        [
            group.Members == 0 ? text["Group.Note.NoMembers"] : null,
            LagWords.StandsStill(group, text, now) ? text["Group.Note.Still", text.Age(group.StillSince!.Value, now)] : null,
        ],
        SystemQueue { Jobs: { } jobs } =>
        [
            jobs.Reserved > 0 ? text["Jobs.ReservedNote", Format.Number(jobs.Reserved)] : null,
            jobs.WorkersBusyWith is { } work ? text.Word("Jobs.BusyWith", work) : null,
        ],
        _ => [],
    };

    /// <returns>Null if a partition stands still, because the advance of another one would contradict that note.</returns>
    public static string? LastAdvance(SystemRow row, Text text, DateTimeOffset now) =>
        row is SystemLag { Type: "group", State: not SystemStates.Unknown, AdvancedAt: { } at } group
        && !LagWords.StandsStill(group, text, now)
            ? text["Group.Note.Advanced", text.Age(at, now)]
            : null;
}
