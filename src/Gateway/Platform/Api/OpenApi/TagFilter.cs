using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Gateway.Api.OpenApi;

/// <summary>Describes each group of operations.</summary>
internal sealed class TagFilter : IDocumentFilter
{
    private static readonly Dictionary<string, string> Descriptions = new()
    {
        ["Access"] = "Authentication and role-based access control (RBAC): accounts, roles, tokens and break-glass access.",
        ["Alerts"] = "Alerts, alert rules, silences and notification channels.",
        ["Approvals"] = "The two-person rule: requests that another account must approve before they are executed.",
        ["Audit"] = "The tamper-evident log of administrative actions, sign-ins and denied requests.",
        ["Barriers"] = "Barriers block each party until a given number of parties have arrived.",
        ["Blobs"] = "Large binary objects, with resumable uploads and range downloads.",
        ["Cache"] = "A cache in three layers: gateway memory, the cluster and, optionally, Redis. Values can be evicted.",
        ["Cluster"] = "Topology, leadership, settings, consistency checks and backups.",
        ["Conflicts"] = "Concurrent versions of a document from different regions, and their resolution.",
        ["Counters"] = "Atomic 64-bit counters with optional bounds.",
        ["Documents"] = "JSON documents in collections, which are replicated to other regions and to read replicas.",
        ["Elections"] = "Leader election for applications, with leases and fencing tokens.",
        ["Events"] = "A publish-subscribe event bus with topic patterns, routing rules and replay.",
        ["Fault injection"] = "Stops and isolates nodes and cuts region links in a test cluster. Requires `FaultInjection:Enabled=true`.",
        ["Health"] = "Liveness, readiness and current health problems.",
        ["History"] = "Metric series, annotations and point-in-time views from the history database.",
        ["Key-value"] = "Linearizable keys with JSON values, TTLs, compare-and-swap and revision history.",
        ["Locks"] = "Exclusive locks, shared locks and semaphores, with leases, fencing tokens and deadlock detection.",
        ["Members"] = "Adds and removes the nodes of the Raft cluster.",
        ["Proposals"] = "Change proposals: transactions that are executed when enough voters approve them.",
        ["Queues"] = "Message queues with at-least-once delivery, priorities, delays and dead letters. Create a queue, enqueue, dequeue, then ack.",
        ["Rate limits"] = "Rate limits that apply across all callers and gateways.",
        ["Regions"] = "Replication between regions: link status, outboxes and the deletion guard.",
        ["Replication"] = "The change log that read replicas pull, and their status. The API calls a read replica a follower.",
        ["Sessions"] = "A session is one lease for several keys, locks and candidacies. It also provides exactly-once writes.",
        ["Shared state"] = "Versioned values that processes share and update with compare-and-swap.",
        ["Systems"] = "Monitoring and administration of external Redis, Kafka and etcd clusters.",
        ["Transactions"] = "Atomic transactions across primitives, and batches of independent operations.",
        ["Watches"] = "Streams of key changes and events, as server-sent events.",
        ["Workflows"] = "Durable workflows with retries, timers, signals, approvals and compensation (sagas). Workers lease and complete their tasks.",
    };

    public void Apply(OpenApiDocument document, DocumentFilterContext context)
    {
        foreach (var tag in document.Tags ?? Enumerable.Empty<OpenApiTag>())
        {
            tag.Description = Descriptions.GetValueOrDefault(tag.Name!);
        }
    }
}
