using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>Plans what BullMQ's <c>removeJobScheduler</c> does.</summary>
internal sealed class SchedulerRemoval(JobQueue queue, string id, JobWriter writer)
{
    /// <summary>
    /// Follows the library's script. The flow of its outcome has the digest of the settings, and the next delayed job.
    /// The digest omits what each run changes. Otherwise a frequent scheduler could never be removed.
    /// </summary>
    private const string Script = """

        local function change(job)
            local id, previewed = unpack(cjson.decode(job.data))
            local schedulers, delayed = base .. 'repeat', base .. 'delayed'
            local key = schedulers .. ':' .. id
            local due = read('ZSCORE', schedulers, id)
            if not due then return 'The queue has no such job scheduler.' end
            if read('HEXISTS', key, 'ic') == 0 then
                return "This is a legacy repeatable job, or a job scheduler that BullMQ before 5.36 has stored. "
                    .. "Use BullMQ's removeRepeatableByKey or removeJobScheduler."
            end
            local settings = read(
                'HMGET', key, 'name', 'pattern', 'every', 'tz', 'limit', 'startDate', 'endDate', 'opts', 'data')
            flow[1] = redis.sha1hex(cjson.encode(settings))
            if not isPreview and flow[1] ~= previewed then return 'The job scheduler has changed since the preview.' end

            local nextJob = 'repeat:' .. id .. ':' .. due
            if read('ZSCORE', delayed, nextJob) then
                flow = {flow[1], delayed, nextJob, 'delayed'}
                write('ZREM', delayed, nextJob)
                remove(base, nextJob, delayed)
            end
            write('ZREM', schedulers, id)
            write('DEL', key)
        end
        """;

    private static readonly string[] Fields = ["pattern", "every", "tz"];

    public async Task<Plan> PlanAsync()
    {
        var found = (await ScriptFor("").RequireChangeAsync(isPreview: true)).Flow!;
        var repeats = await ReadRepetitionAsync();
        List<SystemChange> changes =
        [
            new(id, repeats, null),
            .. found.Descendants.Select(job => new SystemChange(job.Text, JobStates.Delayed, null)),
        ];
        return new(changes, () => ScriptFor(found.Digest).RequireChangeAsync(isPreview: false))
        {
            Seen = new[] { found.Digest, repeats },
            Consequences =
            [
                "The scheduler's next delayed job is deleted with it. Its ready and active jobs still run.",
                "An application that calls upsertJobScheduler when it starts creates the scheduler again.",
            ],
        };
    }

    private JobScript ScriptFor(string digest) => new(queue, SystemActions.RemoveSchedule, writer)
    {
        Transitions = queue.Library.Script + Script,
        Data = JsonSerializer.Serialize(new[] { id, digest }),
    };

    private async Task<string> ReadRepetitionAsync()
    {
        var replies = await queue.Store.ReadAsync([JobFields.Command($"{queue.Layout.Base}repeat:{id}", Fields)]);
        var stored = new JobFields(Fields, replies[0]);
        if (stored.Number("every") is { } every)
        {
            return FormattableString.Invariant($"every {every:N0} ms");
        }

        return JobData.Cut($"{stored["pattern"]} {stored["tz"]}".TrimEnd(), Job.ListedBytes)!;
    }
}
