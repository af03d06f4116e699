using System.Reflection;
using System.Text.Json;

namespace Quorate.Common.Actions;

/// <summary>An action on an attached system, and what follows from its declaration in <see cref="SystemActions"/>.</summary>
internal sealed class ActionInfo(string name, ActionAttribute declared)
{
    /// <summary>No kind of system has such an action, and every safeguard applies to it.</summary>
    private static readonly ActionAttribute Undeclared = new(ActionObject.System);

    public static IReadOnlyList<ActionInfo> All { get; } =
    [
        .. from constant in typeof(SystemActions).GetFields()
           where constant.IsLiteral
           let declaration = constant.GetCustomAttribute<ActionAttribute>() ?? Undeclared
           select new ActionInfo((string)constant.GetRawConstantValue()!, declaration),
    ];

    public string Name => name;

    public ActionAttribute Declared => declared;

    public ActionObject About => declared.About;

    public bool IsDestructive => declared.Effect == ActionEffect.Destroys;

    public string[] Required { get; } = Words(declared.Requires);

    public string[] Alternatives { get; } = Words(declared.RequiresAny);

    /// <summary>All members that the action reads.</summary>
    public string[] Members { get; } = Words($"{declared.Requires} {declared.RequiresAny} {declared.Accepts}");

    public string[] Audited { get; } = Words(declared.Audits);

    public string[] States { get; } = Words(declared.States);

    public string[] CleansUp { get; } = Words(declared.CleansUp);

    /// <summary>Whether the action can change all jobs of a state.</summary>
    public bool SelectsJobs => About == ActionObject.JobQueue && Reads("all");

    /// <summary>The state of the jobs that an error group selects if the request names no state.</summary>
    public string UsualState => States is [var only] ? only : JobStates.Failed;

    /// <summary>An unknown name gets the most restrictive declaration.</summary>
    public static ActionInfo Of(string? name) => All.FirstOrDefault(action => action.Name == name) ?? new(name ?? "", Undeclared);

    /// <summary>The actions that an incident offers for a row, whether or not the connection string allows them.</summary>
    public static IEnumerable<ActionInfo> RepairsOf(SystemRow row, string kind) =>
        All.Where(action => action.ExistsIn(kind) && action.Repairs(row, kind)).OrderBy(action => action.Declared.Repairs);

    /// <summary>The actions in the side panel of a row. Destructive ones come last.</summary>
    public static IEnumerable<ActionInfo> InPanelOf(SystemRow row, string kind) =>
        All.Where(action => action.ExistsIn(kind) && action.Declared.IsInRowPanel && action.About == ObjectOf(row, kind))
            .OrderBy(action => action.IsDestructive);

    public bool Reads(string member) => Members.Contains(member);

    public bool ExistsIn(string kind) => declared.GroupIn(kind) != AllowGroup.None;

    private static string[] Words(string list) => list.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static ActionObject? ObjectOf(SystemRow row, string kind) => (row, kind) switch
    {
        (SystemLag { Reads: not "" }, "kafka") or (SystemLag { Type: "group" }, "redis") => ActionObject.ConsumerGroup,
        (SystemLock, _) => ActionObject.Lock,
        (SystemLeader { Type: "sentinel" }, _) => ActionObject.Primary,
        (SystemQueue { Jobs: null }, _) => ActionObject.Queue,
        _ => null,
    };

    private bool Repairs(SystemRow row, string kind) => declared.Repairs switch
    {
        RepairCondition.PausedQueue => row is SystemQueue { Jobs.IsPaused: true },
        RepairCondition.FailedJobs => row is SystemQueue { Jobs: { } jobs } && jobs.CountOf(JobStates.Failed) > 0,
        RepairCondition.Backlog => row is SystemQueue { Jobs: null, Depth: > 0 },
        RepairCondition.HeldLock => row is SystemLock,
        RepairCondition.PendingEntries => row is SystemLag { Pending: > 0 },
        RepairCondition.KafkaLag => kind == "kafka" && row is SystemLag { Reads: not "" },
        _ => false,
    };
}

/// <summary>A member of <see cref="SystemActionRequest"/>.</summary>
internal sealed class ActionMember(PropertyInfo property)
{
    /// <summary>In the order of the JSON object.</summary>
    public static IReadOnlyList<ActionMember> All { get; } =
        Array.ConvertAll(typeof(SystemActionRequest).GetProperties(), each => new ActionMember(each));

    public string Name { get; } = JsonNamingPolicy.CamelCase.ConvertName(property.Name);

    public MemberContent Content { get; } = property.GetCustomAttribute<ActionMemberAttribute>()?.Content ?? MemberContent.Probe;

    /// <summary>The members that are neither null nor false, without <c>preview</c>.</summary>
    public static List<ActionMember> GivenIn(SystemActionRequest request) =>
        [.. All.Where(member => member.Name != "preview" && member.ValueIn(request) is not (null or false))];

    public object? ValueIn(SystemActionRequest request) => property.GetValue(request);
}
