namespace Quorate.Contracts;

/// <summary>The purpose that a value of the option <c>allow</c> serves. The console lists the groups in this order.</summary>
internal enum AllowGroup
{
    /// <summary>This kind of system lacks the operation.</summary>
    None,
    RepairJobs,
    ChangeJobs,
    WatchCelery,
    RevokeTasks,
    QuietWorkers,
    RemoveSchedules,
    StopRetries,
    RemoveQueues,
    RepairStreams,
    ReadData,
    ChangeKeys,
    ReleaseLocks,
    FailOver,
    ServeData,
    RepairGroups,
    DeleteGroups,
    ChangeTopics,
    ConfigureTopics,
    DeleteTopics,
    TailRecords,
    ServeRecords,
    BrowseKeys,
}

/// <summary>What the target of an action names. It determines the grants, the audited paths and the planner.</summary>
internal enum ActionObject
{
    /// <summary>The action needs a grant on the whole system.</summary>
    System,

    /// <summary>A primary that Sentinel watches. It also needs the whole system.</summary>
    Primary,

    /// <summary>It needs a grant on the topic in the request, or else on all topics that the group reads.</summary>
    ConsumerGroup,

    /// <summary>A Kafka topic as a whole: its layout, its settings and its log.</summary>
    Topic,

    /// <summary>The messages of a topic, stream or list.</summary>
    Queue,
    Lock,
    JobQueue,
    Key,

    /// <summary>The pending entries of a stream.</summary>
    PendingEntries,
}

/// <summary>What the changes in a preview contain.</summary>
internal enum ActionPreview
{
    /// <summary>Stored or new values. They are hidden from a caller that may not read the target's payloads.</summary>
    Payloads,

    /// <summary>Only objects, states and settings.</summary>
    Names,
}

/// <summary>Where an action copies or moves stored content.</summary>
internal enum ContentDestination
{
    /// <summary>It can reach any object of the system, and so needs a grant on the whole system.</summary>
    Anywhere,
    None,

    /// <summary>The key whose escaped name is in <c>to</c>.</summary>
    Key,

    /// <summary>The topic, stream or list in <c>to</c>.</summary>
    Queue,

    /// <summary>The key that holds the target's ready jobs.</summary>
    ReadyJobs,

    /// <summary>Sidekiq's set of dead jobs.</summary>
    DeadJobs,
}

internal enum ActionEffect
{
    /// <summary>Data or a position can be lost.</summary>
    Destroys,

    /// <summary>Nothing is lost.</summary>
    Changes,

    /// <summary>The target does not exist yet.</summary>
    Creates,

    /// <summary>The previewed state stays as it is, so a retry needs an idempotency key.</summary>
    Appends,
}

/// <summary>The state of a row in which an incident offers an action. It lists the repairs in this order.</summary>
internal enum RepairCondition
{
    None,
    PausedQueue,
    FailedJobs,
    Backlog,
    HeldLock,
    PendingEntries,
    KafkaLag,
}

/// <summary>What a member of <see cref="SystemActionRequest"/> contains.</summary>
internal enum MemberContent
{
    /// <summary>A payload that is compared with stored content. Using it needs the grant on the target's payloads.</summary>
    Probe,

    /// <summary>A payload that is only written.</summary>
    Payload,

    /// <summary>A name, a number or a switch.</summary>
    Setting,
}

/// <summary>Declares a value of the option <c>allow</c>: its group in each kind of system that has it.</summary>
[AttributeUsage(AttributeTargets.Field)]
internal class AllowAttribute : Attribute
{
    public AllowGroup Redis { get; set; }

    public AllowGroup Kafka { get; set; }

    public AllowGroup Etcd { get; set; }

    public AllowGroup GroupIn(string kind) => kind switch
    {
        "redis" => Redis,
        "kafka" => Kafka,
        "etcd" => Etcd,
        _ => AllowGroup.None,
    };
}

/// <summary>Declares a constant of <see cref="SystemActions"/>. Each default is the most restrictive value.</summary>
/// <remarks>Lists of members are JSON names, separated by spaces. A member that no list has is rejected.</remarks>
[AttributeUsage(AttributeTargets.Field)]
internal sealed class ActionAttribute(ActionObject about) : AllowAttribute
{
    public ActionObject About => about;

    /// <summary>All of these members must be given.</summary>
    public string Requires { get; set; } = "";

    /// <summary>At least one of these members must be given.</summary>
    public string RequiresAny { get; set; } = "";

    /// <summary>The optional members.</summary>
    public string Accepts { get; set; } = "";

    /// <summary>The members that the audit log adds to the path of the changed object.</summary>
    public string Audits { get; set; } = "";

    /// <summary>The job states that <c>state</c> accepts. Default: all.</summary>
    public string States { get; set; } = "";

    public ActionPreview Shows { get; set; }

    public ContentDestination MovesTo { get; set; }

    public ActionEffect Effect { get; set; }

    public RepairCondition Repairs { get; set; }

    /// <summary>
    /// The job state in which the console has the button even if the library lacks the action, or <c>*</c> for all.
    /// </summary>
    public string? ExpectedIn { get; set; }

    /// <summary>Whether the side panel of the target's row offers the action.</summary>
    public bool IsInRowPanel { get; set; }

    /// <summary>For what the list of dormant objects offers the action: states of jobs, or <c>group</c>.</summary>
    public string CleansUp { get; set; } = "";

    /// <summary>The state of the jobs with retries left for which an incident offers the action.</summary>
    public string? RepairsFailing { get; set; }

    /// <summary>Whether the selected jobs can be downloaded before the action.</summary>
    public bool HasDownload { get; set; }

    /// <summary>The name in sentences of the audit log, if the action's name is not plain English.</summary>
    public string? Verb { get; set; }
}

/// <summary>
/// Declares a member of <see cref="SystemActionRequest"/>. An undeclared one is a <see cref="MemberContent.Probe"/>.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class ActionMemberAttribute(MemberContent content) : Attribute
{
    public MemberContent Content => content;
}
