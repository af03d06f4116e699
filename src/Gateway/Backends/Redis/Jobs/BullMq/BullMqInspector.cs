using Quorate.Gateway.Backends.Redis.Jobs.Bull;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.BullMq;

/// <summary>BullMQ adds flows, in which a parent and its children refer to each other by the keys of their hashes.</summary>
internal sealed class BullMqInspector : BullInspector
{
    public override IEnumerable<(string Key, string Type)> KeysOf(JobQueue queue, Job job)
    {
        var key = BullFamily.KeyOf(job.Entry);
        (string, string)[] successor = job.DeduplicationId is { } id
            ? [($"{job.Entry.Set.Queue}:dn:{id}", SystemKeyTypes.Hash)]
            : [];
        return
        [
            .. base.KeysOf(queue, job), .. successor, (key + ":dependencies", SystemKeyTypes.Set), (key + ":processed", SystemKeyTypes.Hash),
            (key + ":failed", SystemKeyTypes.Hash), (key + ":unsuccessful", SystemKeyTypes.SortedSet),
        ];
    }

    public override string? QueueNamedBy(JobQueue queue, Job job, JobRecordItem item)
    {
        var relative = JobData.After(item.Key, BullFamily.KeyOf(job.Entry)) switch
        {
            "" when item.Name is "parent" or "parentKey" or "opts" => job.ParentKey,
            ":processed" or ":failed" => item.Name,
            ":dependencies" or ":unsuccessful" => item.Value,
            _ => null,
        };
        return relative is null ? null : LinkOf(queue, relative).Queue;
    }

    public override async Task DescribeAsync(JobQueue queue, Job job, JobRecords records)
    {
        await base.DescribeAsync(queue, job, records);
        const int Most = JobRecords.MaxRelatives;
        var key = queue.Layout.Base + job.Id;
        var sizes = await queue.Store.ReadAsync(
        [
            ["SCARD", key + ":dependencies"], ["ZCARD", key + ":unsuccessful"],
            ["HLEN", key + ":failed"], ["HLEN", key + ":processed"],
        ]);
        var total = sizes.Sum(size => (long?)size ?? 0);
        var keys = total == 0 ? [] : await queue.Store.ReadAsync(
        [
            ["SRANDMEMBER", key + ":dependencies", Most], ["ZRANGE", key + ":unsuccessful", 0, Most - 1],
            FieldNames(key + ":failed", (long?)sizes[2]), FieldNames(key + ":processed", (long?)sizes[3]),
        ]);
        var children = keys.SelectMany(JobData.Strings).Distinct().Take(Most).Select(child => LinkOf(queue, child));
        records.Children.AddRange(await WithStatesAsync(queue, children));
        records.Limit("Children", Most, total);
        records.Parents.AddRange(await WithStatesAsync(queue, job.Detail("parent") is { } parent ? [LinkOf(queue, parent)] : []));
    }

    /// <summary>The values of these hashes are results and errors, which can be large.</summary>
    private static object[] FieldNames(string key, long? size) =>
        size > JobRecords.MaxRelatives ? ["HRANDFIELD", key, JobRecords.MaxRelatives] : ["HKEYS", key];

    /// <summary>A prefix and an id can contain colons, but a queue's name cannot.</summary>
    public static JobLink LinkOf(JobQueue queue, string key)
    {
        var prefix = queue.RowOf("");
        var colon = key.StartsWith(prefix, StringComparison.Ordinal) ? key.IndexOf(':', prefix.Length) : key.LastIndexOf(':');
        return colon < 0 ? new(null, key) : new(key[..colon], key[(colon + 1)..]);
    }

    private static async Task<IEnumerable<JobLink>> WithStatesAsync(JobQueue queue, IEnumerable<JobLink> links)
    {
        (string Key, string State)[] sets =
        [
            ("failed", JobStates.Failed), ("completed", JobStates.Completed), ("waiting-children", JobStates.Blocked),
            ("delayed", JobStates.Delayed),
        ];
        var replies = await queue.Store.ReadEachAsync(links, link =>
        [
            .. sets.Select(set => new object[] { "ZSCORE", $"{link.Queue}:{set.Key}", link.Id }),
            ["EXISTS", $"{link.Queue}:{link.Id}:lock"], ["HMGET", $"{link.Queue}:{link.Id}", "name", "timestamp"],
        ]);
        return
            from each in replies
            let fields = new JobFields(["name", "timestamp"], each.Replies[^1])
            let unlisted = (long?)each.Replies[^2] == 1 ? JobStates.Active : JobStates.Ready
            let state = sets.Where((_, index) => !each.Replies[index].IsNull).Select(set => set.State).FirstOrDefault(unlisted)
            orderby state == JobStates.Completed, each.Item.Queue, each.Item.Id
            select fields.IsEmpty
                ? each.Item
                : each.Item with { Name = JobData.Cut(fields["name"], Job.ListedBytes), State = state };
    }
}
