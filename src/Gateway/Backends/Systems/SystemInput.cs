using static Quorate.Gateway.Api.RouteInput;

namespace Quorate.Gateway.Systems;

/// <summary>What the routes for records and actions reject, and the returned objects that they accept.</summary>
internal static class SystemInput
{
    /// <summary>An action that ignored one of these would change more than the caller meant, or something else.</summary>
    private const string ActionFilters =
        "max limit olderThan minIdle idle before after since until from db database shiftBy config";

    private static readonly Type[] Rows =
    [
        typeof(SystemRecord), typeof(SystemEntry), typeof(SystemKey), typeof(JobView), typeof(SystemQueue), typeof(SystemLag),
        typeof(SystemMember),
    ];

    public static void Declare(IEndpointRouteBuilder routes)
    {
        routes.Operations("produceRecords")
            .Rejects(Behaviors, Lifetimes, "at timestamp id topic tombstone fields schema schemaId keySchemaId valueSchemaId")
            .Rejects("idempotencyKey atomic transactional transactionalId maxLen maxLength minId")
            .AcceptsBack(Rows)
            .AcceptsBack(typeof(SystemValue), typeof(SystemKeyElement), typeof(SystemLock), typeof(SystemLockGrant))
            .AcceptsBack(typeof(SystemConflict), typeof(SystemGroup), typeof(SystemLeader), typeof(SystemTopicSetting))
            .AcceptsBack(typeof(HealthProblem))
            .Ignores("records.messages records.subject records.version");
        routes.Operations("consumeRecords")
            .Rejects(Behaviors, Lifetimes, Selections,
                "key header field text partition position offset start from newest until to")
            .Rejects("autoOffsetReset autoAck noAck autoCommit commit peek isolationLevel deadLetter")
            .AcceptsBack(typeof(SystemMember));
        routes.Operations("ackRecords")
            .Rejects(Behaviors, Lifetimes, "records position offset partition upTo count nack requeue success failed delete")
            .AcceptsBack(typeof(ConsumedRecords));
        routes.Operations("previewSystemAction", "actOnSystem")
            .Rejects(Selections, ActionFilters)
            .AcceptsBack(Rows)
            .AcceptsBack(typeof(SystemKeyContent), typeof(SystemPartition), typeof(SystemTopic), typeof(Topology))
            .Ignores("allOrNothing allowNegative consumeRecords duration groupId idempotencyKey keepTtl lease leaseDuration leaseTime")
            .Ignores("keepMs messageGroupId namespace new newest next resolve session setPolicy source timeout type")
            .Ignores("default failed folder order scheduledAt worker");
        routes.Operations("listSystemMessages").Ignores("failed fields headers keySchemaId leader");
        routes.Operations("consumeRecords").Ignores("keyType type value");
        routes.Operations("listSystemMessages", "tailRecords")
            .Ignores("ex expiration expire expireAfter expiresAt expiresIn expiresInMs expiry ignoreValue lifetime")
            .Ignores("oldValue prevValue px timeToLive ttl ttlMs type validFor valueSchemaId");
        routes.Operations("listSystemQueues").Ignores("jobs");
        routes.Operations("putSystem").Ignores("cas createOnly etag expectedRev nx only prevExist prevIndex rev revision version");
        routes.Operations("getJobFailures").Ignores("by failed group groupId");
        routes.Operations("listJobs").Ignores("failed");
    }
}
