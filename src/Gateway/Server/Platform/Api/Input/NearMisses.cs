using System.Text.RegularExpressions;
using Microsoft.Net.Http.Headers;

namespace Quorate.Gateway.Api.Input;

/// <summary>A name that the operation reads in another part of the request.</summary>
/// <param name="Description">As a message names it: <c>the header 'If-Match'</c>.</param>
internal sealed record OtherInput(string Name, string Description);

/// <summary>What an operation reads at one place of a request: in the query, or in one object of the body.</summary>
/// <param name="Selects">Whether the names at this place select what the request affects.</param>
internal sealed record InputScope(string[] Names, bool Selects)
{
    /// <summary>Query parameters, top-level members and headers that a caller could mistake for a name at this place.</summary>
    public OtherInput[] Others { get; init; } = [];

    /// <summary>The members one level down.</summary>
    public OtherInput[] Nested { get; init; } = [];
}

/// <summary>Decides which unknown names are rejected, because ignoring them would give a wrong result. The tables are matched by stem.</summary>
internal static partial class NearMisses
{
    public const string Unsupported = "It is not supported here, and ignoring it could change the result.";

    private const string Revisions = "ifRevision ifRev ifVersion ifMatch revision rev version etag cas expectedRevision expectedRev expectedVersion prevIndex";
    private const string Lifetimes = "ttl timeToLive expire expiresIn expiresAt expireAfter expiry expiration lifetime validFor ex px";
    private const string Counts = "max limit count size batchSize maxCount maxItems maxMessages maxNumberOfMessages maxResults pageSize perPage top take";
    private const string Attempts = "retries retryLimit retryPolicy attempts maxRetries maxAttempts maximumAttempts maxReceiveCount deliveryLimit";
    private const string Payloads = "data payload value input args arguments params parameters";

    /// <summary>A known name, and what similar products or other routes call it. The first row whose name the operation knows is suggested.</summary>
    private static readonly (string Known, string Others)[] SynonymRows =
    [
        ("after", "dependsOn depends dependencies deps needs requires upstream runAfter since fromRevision startRevision revision lastEventId"),
        ("after", "waitFor predecessors prerequisites"), ("voters", "approvers reviewers"), ("change", "transaction txn"), ("sessionId", "leaseId"),
        ("severity", "level minLevel"), ("expression", "condition query threshold"), ("subject", "matchers"), ("at", "asOf"),
        ("ifRevision", Revisions), ("ifVersion", Revisions), ("rev", Revisions), (HeaderNames.IfMatch, Revisions), ("revision", "modRevision " + Revisions),
        (HeaderNames.IfNoneMatch, "ifNotExists ifAbsent createOnly nx prevExist"),
        ("ifValue", "expected expectedValue prevValue oldValue"),
        (Headers.Fencing, "fencingToken fencing fence"),
        ("dedupId", "idempotencyKey dedupKey deduplicationKey uniqueKey"),
        ("compare", "if when conditions preconditions checks guards where"), ("then", "success ops operations"), ("else", "failure otherwise"),
        ("op", "operator operation result"),
        ("waitMs", "timeout waitTime block acquireTimeout"),
        ("ttlMs", "lease leaseTime leaseDuration duration timeout " + Lifetimes),
        ("leaseMs", "visibility visibilityTimeout " + Lifetimes),
        ("visibilityMs", "lease ackWait ackDeadline lockDuration"),
        ("delayMs", "notBefore deliverAt scheduledAt runAt availableAt visibleAt deliverAfter countdown retryAfter sleep"),
        ("timeoutMs", "deadline"), ("keepMs", "retention " + Lifetimes), ("forMs", "duration pending delay"), ("windowMs", "period interval per"),
        ("backoffMs", "retryDelay retryInterval"), ("maxAttempts", Attempts), ("maxDeliveries", Attempts),
        ("maxLength", "maxMessages maxSize maxDepth capacity"), ("compensation", "compensate rollback undo"),
        ("max", Counts), ("limit", Counts), ("ids", "messageIds"), ("id", "runId workflowId"),
        ("prefix", "startsWith beginsWith path folder namespace pattern key name resource scope queue workflow"),
        ("search", "q query filter contains"), ("sort", "orderBy order"), ("offset", "skip page"), ("cursor", "pageToken continue continuationToken next"),
        ("from", "since start startTime after"), ("to", "until end endTime before"), ("state", "status"), ("status", "state"),
        ("mode", "shared exclusive readOnly"), ("kind", "type"), ("voter", "learner isLearner nonVoter"), ("enabled", "disabled paused"),
        ("delta", "by amount increment"), ("permits", "cost weight tokens amount count"), ("quorum", "minApprovals requiredApprovals"),
        ("headers", "attributes messageAttributes properties"), ("input", Payloads), ("payload", Payloads), ("output", "result"),
        ("pending", "flags reserve hold twoPhase"), ("issuer", "allowNegative overdraft"), ("args", Payloads),
        ("dryRun", "preview validate check validateOnly whatIf simulate"),
    ];

    private static readonly ILookup<string, string> Synonyms =
        SynonymRows.SelectMany(row => StemsOf(row.Others), (row, stem) => (row.Known, Stem: stem)).ToLookup(pair => pair.Stem, pair => pair.Known);

    private static readonly HashSet<string> Previews = StemsOf("dryRun dry preview validateOnly checkOnly whatIf simulate");

    /// <summary>Rejected everywhere, as are previews, <c>ids</c> and names that begin with "if" or "only if".</summary>
    private static readonly HashSet<string> Restrictions =
        StemsOf("prefix keyPrefix compare condition precondition ifRevision expectedRevision expectedVersion expectedValue");

    /// <summary>Rejected where a request selects what it affects: the filters of all routes, and those of similar products.</summary>
    private static readonly HashSet<string> Filters = StemsOf(
        "id messageId receipt key owner collection pattern search query text filter where match selector state status priority kind severity level result "
        + "account operationId resource object who strategy writer system waiting role grant scope permission rev revision at from to after before since until "
        + "olderThan max limit offset sort recurse recursive except exclude facet expression readOnly");

    private static readonly HashSet<string> LifetimeStems = StemsOf(Lifetimes);

    /// <summary>Whether the name asks for a preview. A response may have such a member, but ignoring it in a request would make the change.</summary>
    public static bool IsPreview(string name) => Previews.Contains(NameSimilarity.Stem(name));

    /// <param name="isSet">False if the value is null, false or empty, which restricts nothing.</param>
    /// <returns>The sentence that tells the caller why the name is rejected; null if it can be ignored.</returns>
    public static string? Explain(string name, bool isSet, InputScope scope)
    {
        var stem = NameSimilarity.Stem(name);
        return Suggest(name, stem, scope) is { } meant ? $"Did you mean {meant}?"
            : isSet && Restricts(name, stem, scope) ? Unsupported
            : null;
    }

    private static string? Suggest(string name, string stem, InputScope scope)
    {
        var closest = NameSimilarity.Closest(name, scope.Names);
        if (closest is not null && NameSimilarity.Stem(closest) == stem)
        {
            return $"'{closest}'";
        }

        // A synonym comes before a looser resemblance: 'maxAttempts' means 'maxDeliveries', not 'maxBytes'.
        return Misplaced(scope.Others) ?? Misplaced(scope.Nested)
            ?? Synonyms[stem].Select(known => scope.Names.Contains(known) ? $"'{known}'" : Describe(scope.Others, known)).OfType<string>().FirstOrDefault()
            ?? (closest is null ? null : $"'{closest}'");

        string? Misplaced(OtherInput[] others) =>
            NameSimilarity.Closest(name, others.Select(other => other.Name)) is { } known && NameSimilarity.Stem(known) == stem
                ? Describe(others, known)
                : null;
    }

    private static string? Describe(OtherInput[] others, string name) => Array.Find(others, other => other.Name == name)?.Description;

    private static bool Restricts(string name, string stem, InputScope scope) =>
        Previews.Contains(stem) || Restrictions.Contains(stem) || name.Equals("ids", StringComparison.OrdinalIgnoreCase) || ConditionName().IsMatch(name)
        || (scope.Selects && Filters.Contains(stem))
        || (name is "linked" or "pendingId" && scope.Names.Contains("pending"))
        || (LifetimeStems.Contains(stem) && StoresValue(scope.Names));

    /// <summary>Such a value would be kept forever, unless it belongs to a lease.</summary>
    private static bool StoresValue(string[] names) => (names.Contains("value") || names.Contains("body")) && !names.Contains("fencingToken");

    private static HashSet<string> StemsOf(string names) => [.. names.Split(' ').Select(NameSimilarity.Stem)];

    [GeneratedRegex("^(only[_-]?)?[iI]f[A-Z_-]")]
    private static partial Regex ConditionName();
}
