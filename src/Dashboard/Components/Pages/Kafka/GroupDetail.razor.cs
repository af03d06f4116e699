using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Kafka;

/// <summary>One Kafka consumer group: its lag, its members, and its next record in each partition.</summary>
public partial class GroupDetail
{
    private const string PartitionsView = "partitions";
    private const string TopicsView = "topics";
    private const string MembersView = "members";

    private List<GroupPartition> _partitions = [];

    /// <summary>The id of the partition whose next record is open.</summary>
    [Parameter]
    public string? Next { get; set; }

    private string Current => ViewName is TopicsView or MembersView ? ViewName : PartitionsView;

    /// <summary>A group whose topics are unknown has one row without a topic.</summary>
    private List<SystemLag> Rows => [.. View?.Topics.Where(row => row.Reads != "") ?? []];

    private List<string> TopicNames => Rows.ConvertAll(row => row.Reads);

    private SystemLag? Worst => LagWords.Worst(View?.Topics ?? []);

    protected override async Task<SystemGroup> DescribeAsync()
    {
        var group = await Client.GetSystemGroupAsync(SystemName, Name);
        _partitions = GroupPartition.Of(group);
        return group;
    }

    private static long? MemberCount(SystemGroup group) => group.Members?.Count ?? group.Topics.Max(row => row.Members);

    private static bool IsKnown(SystemGroup group) => group.Topics.Count > 0 && group.Topics.All(row => row.State != SystemStates.Unknown);

    private static double? ReadRate(SystemGroup group) =>
        group.Topics.Count > 0 && group.Topics.All(row => row.ReadsPerSecond is not null) ? group.Topics.Sum(row => row.ReadsPerSecond) : null;

    private static string TotalLag(SystemGroup group) => !IsKnown(group) ? Format.Unknown
        : (group.Topics.Any(row => row.Caveats?.Contains(SystemCaveats.NoCommit) == true) ? "≤ " : "") + Format.Number(group.Topics.Sum(row => row.Behind));

    private string TimeLag(SystemGroup group) =>
        IsKnown(group) ? Text.Lag(Estimate.Max(group.Topics.Select(row => row.TimeLag))) : Format.Unknown;

    private string Diagnosis(SystemGroup group) => IsStale ? Text["Topic.Diagnosis.Stale"]
        : LagWords.Diagnosis(group.Topics, Text) ?? (group.Topics.Count == 0 ? Text["Topic.NoTopics"] : Text["Topic.Diagnosis.GroupCaughtUp"]);

    private void Leave() => Navigation.NavigateTo(Here(SystemPlaces.Of(SystemFacets.Lag, SystemName)));

    private IEnumerable<Choice> Views() =>
        from view in new (string Id, string Title)[]
        {
            (PartitionsView, $"{Text["Systems.Partitions"]} {Format.Number(_partitions.Count)}"),
            (TopicsView, $"{Text["Topic.Topics"]} {Format.Number(Rows.Count)}"),
            (MembersView, Text["Topic.Members"]),
        }
        select new Choice(view.Id, view.Title, Here(TopicPlaces.Group(SystemName, Name, view.Id)));

    /// <summary>The evaluated state, as in every list. The broker's own state adds only that the group rebalances.</summary>
    private string StateOf(SystemGroup group) => (group.State, Worst) switch
    {
        ("rebalancing", null or { State: SystemStates.Ok or SystemStates.CatchingUp or SystemStates.Behind }) => Text["GroupState.rebalancing"],
        (_, { } worst) => RowWords.Of(worst, Text, Clock.Now),
        _ => Format.Unknown,
    };
}
