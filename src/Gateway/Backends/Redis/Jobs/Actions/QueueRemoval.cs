using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>What a library still stores about a queue without jobs.</summary>
/// <param name="Consequence">What a user might not expect.</param>
internal sealed record QueueRemains(string Consequence)
{
    /// <summary>The keys that the removal deletes.</summary>
    public string[] Keys { get; init; } = [];

    /// <summary>The members of sets that register the queue.</summary>
    public (string Key, string Member)[] Members { get; init; } = [];

    /// <summary>The keys that must not exist, each with the plural noun for its content.</summary>
    public (string Key, string Content)[] Obstacles { get; init; } = [];

    /// <summary>Why the queue cannot be removed, whatever those keys contain; otherwise null.</summary>
    public string? Refusal { get; init; }
}

/// <summary>
/// Plans the removal of an obsolete queue. The script checks the queue's own keys atomically, so it never deletes a job or
/// a schedule. Workers and shared sets are checked just before. The removal takes nothing from them.
/// </summary>
internal sealed class QueueRemoval(JobQueue queue, JobWriter writer)
{
    /// <summary>
    /// The flow of its outcome is the last job id, and then a key, a member and a kind for each change.
    /// </summary>
    private const string Script = """
        local function change(job)
            local given = cjson.decode(job.data)
            for _, each in ipairs(given.obstacles) do
                if exists(each[1]) then return 'The queue has ' .. each[2] .. '.' end
            end
            for _, each in ipairs(given.expiring) do
                local expired = read('ZCOUNT', each[1], 0, math.floor(now / 1000))
                if read('ZCARD', each[1]) > expired then return 'The queue has ' .. each[2] .. '.' end
            end

            flow[1] = given.lastId ~= '' and read('GETRANGE', given.lastId, 0, 20) or ''
            if not isPreview and flow[1] ~= given.seen then return 'A job has been added since the preview.' end
            local function report(key, member, kind)
                for _, word in ipairs({key, member, kind}) do flow[#flow + 1] = word end
            end
            for _, each in ipairs(given.members) do
                if read('SISMEMBER', each[1], each[2]) == 1 then
                    write('SREM', each[1], each[2])
                    report(each[1], each[2], 'member')
                end
            end
            for _, key in ipairs(given.keys) do
                if exists(key) then
                    drop(key)
                    report(key, '', 'key')
                end
            end
            if #writes == 0 then return 'The library stores nothing about the queue.' end
        end
        """;

    public async Task<Plan> PlanAsync()
    {
        var remains = await queue.Library.RemainsOfAsync(queue.Layout);
        if ((WhyInUse(queue.Row) ?? remains.Refusal) is { } why)
        {
            throw Plan.Refuse(why);
        }

        var found = (await ScriptFor(remains, "").RequireChangeAsync(isPreview: true)).Flow!;
        List<SystemChange> changes =
        [
            new(queue.Name, "no jobs", null),
            .. found.Descendants.Select(part => new SystemChange(part.Set.Key, DescriptionOf(part), null)),
        ];
        return new(changes, () => ScriptFor(remains, found.Digest).RequireChangeAsync(isPreview: false))
        {
            Seen = new object[] { found.Digest, queue.Layout.Limits, queue.Layout.IsPaused == true },
            Consequences = [remains.Consequence],
        };
    }

    private static string DescriptionOf(JobEntry part) => part.Set.State == "key" ? "key" : "lists the queue";

    private string? WhyInUse(SystemQueue row)
    {
        var jobs = row.Jobs!;
        if (Array.Find([.. jobs.States], state => jobs.CountOf(state) > 0) is { } filled)
        {
            return $"The queue has {JobFindings.Jobs(jobs.CountOf(filled)!.Value, filled + " ")}.";
        }

        if (jobs.Workers > 0)
        {
            return "The queue has workers.";
        }

        if (jobs.Workers is null)
        {
            return "The gateway cannot tell whether the queue has workers. " + RemedyFor(jobs.Library);
        }

        // The script checks the other sets.
        var uncounted = queue.Layout.Sets.Where(set => (set.IsShared || set.IsAsked) && jobs.CountOf(set.State) is null);
        if (uncounted.Any() || row.Caveats?.Contains(SystemCaveats.Counting) == true)
        {
            return "The gateway has not counted all jobs of the queue. Try again.";
        }

        return null;

        static string RemedyFor(string library) => library == JobLibraries.Celery
            ? $"The connection string must allow {SystemCapabilities.WatchCelery}, and all workers must reply."
            : "The Redis user needs the permission for CLIENT LIST.";
    }

    private JobScript ScriptFor(QueueRemains remains, string seen)
    {
        var own = queue.Layout.Sets.Where(set => !set.IsShared && !set.IsAsked).ToLookup(set => set.Expires);
        var obstacles = own[false].Select(WithContent)
            .Concat(remains.Obstacles.Select(each => new[] { each.Key, each.Content }));
        var given = new
        {
            obstacles,
            expiring = own[true].Select(WithContent),
            members = remains.Members.Select(each => new[] { each.Key, each.Member }),
            keys = remains.Keys.Concat(own[true].Select(set => set.Key)),
            lastId = queue.Layout.LastIdKey ?? "",
            seen,
        };
        return new(queue, SystemActions.RemoveQueue, writer) { Transitions = Script, Data = JsonSerializer.Serialize(given) };

        static string[] WithContent(JobSet set) => [set.Key, $"{set.State} jobs"];
    }
}
