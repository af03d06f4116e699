using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;
using Quorate.Gateway.Backends.Redis.Jobs.Sidekiq;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>Plans what <c>Sidekiq::Process#quiet!</c> does. A process takes one signal with each heartbeat.</summary>
internal sealed class SidekiqQuieting(JobQueue queue, string identity, JobWriter writer)
{
    private const string Script = """
        local function change(job)
            local process = base .. job.data
            local signals = process .. '-signals'
            if not exists(process) then return 'The process has ended.' end
            local quiet = read('HGET', process, 'quiet')
            if quiet == 'true' or quiet == '1' then return 'The process is already quiet.' end
            for _, signal in ipairs(read('LRANGE', signals, 0, 9)) do
                if signal == 'TSTP' or signal == 'TERM' then
                    return 'A signal that quiets the process already awaits its next heartbeat.'
                end
            end
            write('LPUSH', signals, 'TSTP')
            write('EXPIRE', signals, 60)
        end
        """;

    /// <summary>Each heartbeat makes the hash of a process expire in 60 seconds. No clocks need to agree.</summary>
    private const int SilentBelowSeconds = 30;

    private static readonly string[] Fields = ["info", "quiet"];

    public async Task<Plan> PlanAsync()
    {
        var processes = await ReadProcessesAsync();
        var process = processes.Find(each => each.Id == identity && each.Queues.Contains(queue.Name))
            ?? throw Plan.Refuse($"'{queue.Name}' has no running process '{identity}'. Use an id from its workers.");
        if (process.IsEmbedded)
        {
            throw Plan.Refuse("The process embeds Sidekiq. Sidekiq cannot quiet such a process.");
        }

        var script = new JobScript(queue, SystemActions.QuietWorker, writer) { Transitions = Script, Data = identity };
        await script.RequireChangeAsync(isPreview: true);
        return new([new(identity, "running", JobWorkerStates.Quiet)], () => script.RequireChangeAsync(isPreview: false))
        {
            Seen = process.Queues,
            Objects = [.. process.Queues.Except([queue.Name]).Select(other => RelatedObject.QueueOf(identity, other))],
            Consequences = ConsequencesFor(process, processes),
        };
    }

    private List<string> ConsequencesFor(Process process, List<Process> all)
    {
        List<string> sentences =
        [
            "The process becomes quiet with its next heartbeat. This cannot be undone without restarting the process.",
            $"It finishes its active jobs, and takes no new job from {string.Join(", ", process.Queues)}.",
        ];
        var served = all.Where(other => other.Id != identity && other.IsWorking).SelectMany(other => other.Queues);
        foreach (var left in process.Queues.Except(served))
        {
            sentences.Add($"'{left}' is left without a working process, so its jobs wait until one starts.");
        }

        if (process.IsSilent)
        {
            sentences.Add("The process has sent no heartbeat for 30 seconds, and may have died.");
        }

        return sentences;
    }

    /// <summary>A process that has died stays in the set, but its hash expires. It then has no queues.</summary>
    private async Task<List<Process>> ReadProcessesAsync()
    {
        var prefix = queue.Layout.Base;
        var replies = await queue.Store.ReadEachAsync(
            await queue.Store.MembersAsync(prefix + "processes"),
            id =>
            [
                JobFields.Command(prefix + id, Fields), ["LRANGE", $"{prefix}{id}-signals", 0, 9], ["TTL", prefix + id],
            ]);
        return replies.ConvertAll(each => ProcessOf(each.Item, each.Replies));
    }

    private Process ProcessOf(string id, RedisResult[] replies)
    {
        var fields = new JobFields(Fields, replies[0]);
        var signals = JobData.Strings(replies[1]);
        var info = JobData.Json(fields.Bytes("info"));
        var rows = SidekiqLibrary.QueuesIn(info).Select(name => queue.RowOf(name)).OfType<string>();
        return new(id, [.. rows.Distinct()])
        {
            IsQuiet = fields["quiet"] is "true" or "1" || signals.Any(signal => signal is "TSTP" or "TERM"),
            IsSilent = (long?)replies[2] is >= 0 and < SilentBelowSeconds,
            IsEmbedded = info.TextOf("embedded") == "true",
        };
    }

    /// <param name="Queues">The names of their rows.</param>
    private sealed record Process(string Id, string[] Queues)
    {
        public bool IsQuiet { get; init; }

        public bool IsSilent { get; init; }

        public bool IsEmbedded { get; init; }

        public bool IsWorking => !IsQuiet && !IsSilent;
    }
}
