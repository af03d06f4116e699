using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Policies = Consortium + "/policies";
    public const string Motions = Consortium + "/motions";

    public static string Motion(long id) => $"{Motions}/{id}";
}

/// <summary>A change that needs the votes of members. Set exactly one of the changes.</summary>
/// <param name="Admit">Admits a member.</param>
/// <param name="Update">Replaces a member's keys, weight or organization.</param>
/// <param name="Remove">The name of a member to remove.</param>
/// <param name="SetPolicy">Creates or replaces a policy.</param>
/// <param name="DeletePolicy">Deletes a policy.</param>
/// <param name="QuotaBytes">The new state quota in bytes.</param>
/// <param name="Format">The new log format. Raising the format cannot be undone.</param>
/// <param name="Member">The proposing member. Default: the gateway's own. Another member must run in the gateway's process.</param>
/// <param name="TtlMs">Milliseconds until the motion expires: 1 second to 30 days. Default 7 days.</param>
/// <param name="OpenLink">Opens this end of a link to another cluster, or changes the settings that are given. The peer and the source cannot change.</param>
/// <param name="ResumeLink">The name of a frozen or expired link whose peer is to be trusted again.</param>
/// <param name="CloseLink">Closes this end of a link permanently.</param>
/// <example>{ "setPolicy": { "area": "keys", "prefix": "releases/", "members": ["m1", "m2", "m3"], "required": 2 } }</example>
public sealed record MotionRequest(
    MemberSpec? Admit = null,
    MemberUpdate? Update = null,
    string? Remove = null,
    PolicySpec? SetPolicy = null,
    PolicyScope? DeletePolicy = null,
    long? QuotaBytes = null,
    int? Format = null,
    string? Member = null,
    long? TtlMs = null,
    ClusterLinkSpec? OpenLink = null,
    string? ResumeLink = null,
    ClusterLinkClosure? CloseLink = null)
{
    /// <summary>Proceeds even if the healthy members would not be a quorum after the change. Default false.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Force { get; init; }
}

/// <param name="Name">The member's permanent name.</param>
/// <param name="Key">The voting key, as a libp2p peer id.</param>
/// <param name="Weight">The voting weight. Default 1. With proof of stake, it must be omitted.</param>
/// <param name="GatewayKeys">The keys of further gateways, which submit and follow but do not vote.</param>
public sealed record MemberSpec(string Name, string Organization, string Key, long? Weight = null, IReadOnlyList<string>? GatewayKeys = null);

/// <summary>New values for a member. An omitted value stays as it is.</summary>
/// <param name="Key">The voting key, as a libp2p peer id.</param>
/// <param name="GatewayKeys">The keys of all further gateways.</param>
public sealed record MemberUpdate(string Name, string? Organization = null, string? Key = null, long? Weight = null, IReadOnlyList<string>? GatewayKeys = null);

/// <summary>The names to which a policy applies.</summary>
/// <param name="Area">One of <see cref="AccessAreas"/>: an area of data, or * for all of them.</param>
/// <param name="Prefix">The beginning of the names. Empty: the entire area.</param>
public sealed record PolicyScope(string Area, string Prefix = "");

/// <summary>Which members may write under a prefix, and how many of them must agree.</summary>
/// <param name="Area">One of <see cref="AccessAreas"/>: an area of data, or * for all of them.</param>
/// <param name="Members">The members that may write. Empty: all members.</param>
/// <param name="Prefix">The beginning of the names. Empty: the entire area.</param>
/// <param name="Required">The number of those members that must agree to each write. Default 1.</param>
public sealed record PolicySpec(string Area, IReadOnlyList<string> Members, string Prefix = "", int Required = 1);

/// <param name="Agrees">False votes against the motion, or withdraws the member's earlier vote. Default true.</param>
/// <param name="Member">The voting member. Default: the gateway's own. Another member must run in the gateway's process.</param>
/// <example>{ "agrees": true }</example>
public sealed record MotionVoteRequest(bool? Agrees = null, string? Member = null)
{
    /// <summary>Proceeds even if the healthy members would not be a quorum after the change. Default false.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Force { get; init; }
}

/// <param name="Status">One of <see cref="MotionStatuses"/>.</param>
/// <param name="Missing">The weight that is still required, or the number of members if a policy requires the motion.</param>
public sealed record MotionResponse(long Id, string Status, long Missing)
{
    /// <summary>Why the change could not be applied; null unless the motion failed.</summary>
    public string? Error { get; init; }
}

/// <summary>A change that is applied when enough members have voted for it.</summary>
/// <param name="Kind">One of <see cref="MotionKinds"/>.</param>
/// <param name="Summary">The change in one line.</param>
/// <param name="Change">Everything that the change does, decoded from the bytes that the members vote for.</param>
/// <param name="Proposer">The member that voted first.</param>
/// <param name="Agreed">The members that have voted for it.</param>
/// <param name="Awaited">The members that may still vote for it.</param>
/// <param name="Missing">The weight that is still required, or the number of members if a policy requires the motion.</param>
/// <param name="ExpiresAt">When the motion expires unless it passes; null once it has ended.</param>
public sealed record MotionView(
    long Id,
    string Kind,
    string Summary,
    JsonElement Change,
    string Proposer,
    IReadOnlyList<string> Agreed,
    IReadOnlyList<string> Awaited,
    long Missing,
    DateTimeOffset? ExpiresAt)
{
    /// <summary>One of <see cref="MotionStatuses"/>.</summary>
    public string Status { get; init; } = MotionStatuses.Pending;

    /// <summary>The members that have voted against it.</summary>
    public IReadOnlyList<string> Refused { get; init; } = [];

    /// <summary>The proposer's reason; null if it gave none.</summary>
    public string? Reason { get; init; }

    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>Why the change could not be applied; null unless the motion failed.</summary>
    public string? Error { get; init; }
}

public static class MotionKinds
{
    public const string Admit = "admit";

    /// <summary>Sets a member's keys, weight and organization. An admission that has ended also has this kind.</summary>
    public const string Update = "update";
    public const string Remove = "remove";
    public const string SetPolicy = "set_policy";
    public const string DeletePolicy = "delete_policy";
    public const string Quota = "quota";
    public const string Format = "format";
    public const string OpenLink = "open_link";
    public const string ResumeLink = "resume_link";
    public const string CloseLink = "close_link";

    /// <summary>A write that one member may not make alone.</summary>
    public const string Write = "write";
}

public static class MotionStatuses
{
    public const string Pending = "pending";

    /// <summary>The change has been applied.</summary>
    public const string Passed = "passed";

    /// <summary>The last vote has been withdrawn.</summary>
    public const string Withdrawn = "withdrawn";

    /// <summary>So many members voted against it that the others cannot pass it.</summary>
    public const string Rejected = "rejected";
    public const string Expired = "expired";

    /// <summary>The change could not be applied, or its target changed while it was pending. Nothing was changed.</summary>
    public const string Failed = "failed";
}
