using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Kafka;

/// <summary>One Kafka topic: its rates, records, partitions, groups and settings.</summary>
public partial class TopicDetail
{
    private const string RecordsView = "records";
    private const string PartitionsView = "partitions";
    private const string GroupsView = "groups";
    private const string SettingsView = "settings";
    private const string SchemasView = "schemas";
    private const string AclsView = "acls";

    /// <summary>Each group costs the broker a request for each poll. The other groups show only the number of their members.</summary>
    private const int MaxDescribedGroups = 5;

    private Dictionary<string, IReadOnlyList<SystemGroupMember>?> _members = [];
    private SystemQueue? _row;
    private SystemTopicAcls? _acls;

    private string Current =>
        ViewName is PartitionsView or GroupsView or SettingsView or SchemasView or AclsView ? ViewName : RecordsView;

    protected override async Task OnParametersSetAsync()
    {
        await base.OnParametersSetAsync();
        if (Current == AclsView && _acls is null && View is not null)
        {
            await RefreshNowAsync();
        }
    }

    protected override async Task<SystemTopic> DescribeAsync()
    {
        _row = (await Client.ListSystemRowsAsync<SystemQueue>(SystemName, id: $"{SystemName}/{Name}")).Items.FirstOrDefault();
        var topic = await Client.GetSystemTopicAsync(SystemName, Name);
        var members = new Dictionary<string, IReadOnlyList<SystemGroupMember>?>();
        foreach (var group in topic.Groups.Where(row => Current == GroupsView && row.Members > 0).OrderByDescending(row => row.Behind).Take(MaxDescribedGroups))
        {
            await Failures.OfAsync(async () => members[group.Name] = (await Client.GetSystemGroupAsync(SystemName, group.Name)).Members, Text);
        }

        _members = members;
        _acls = Current == AclsView ? await Client.GetSystemTopicAclsAsync(SystemName, Name) : null;
        return topic;
    }

    private string Count(long? count) => _row is null ? Format.Unknown : RowWords.Count(_row, count);

    /// <summary>A topic that is only compacted ignores its retention settings.</summary>
    private string Retention(SystemTopic topic) => topic.Settings?.FirstOrDefault(setting => setting.Name == "cleanup.policy")?.Value == "compact"
        ? Text["Topic.Compacted"]
        : topic.Meaning(TopicSettings.RetentionMs, Text);

    private string Diagnosis(SystemTopic topic) => IsStale || _row?.State == SystemStates.Unknown ? Text["Topic.Diagnosis.Stale"]
        : topic.Partitions.Count(partition => partition.Leader is null) is > 0 and var offline
            ? Text["Topic.Diagnosis.Offline", offline, topic.Partitions.Count]
        : _row?.RejectsWrites is not null ? Text["Topic.Diagnosis.RejectsWrites"]
        : LagWords.Diagnosis(topic.Groups, Text) ?? (topic.Groups.Count == 0 ? Text["Topic.NoGroups"] : Text["Topic.Diagnosis.CaughtUp"]);

    private IEnumerable<Choice> Views(SystemTopic topic) =>
        from view in new (string Id, string Title)[]
        {
            (RecordsView, Text["Records.Title"]),
            (PartitionsView, $"{Text["Systems.Partitions"]} {Format.Number(topic.Partitions.Count)}"),
            (GroupsView, $"{Text["Topic.Groups"]} {Format.Number(topic.Groups.Count)}"),
            (SettingsView, Text["Topic.Settings"]),
            (SchemasView, Text["Schemas.Title"]),
            (AclsView, Text["Topic.Acls"]),
        }
        select new Choice(view.Id, view.Title, Here(TopicPlaces.Topic(SystemName, Name, view.Id)));
}
