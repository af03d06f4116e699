using System.Security.Cryptography;
using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Editing;

/// <summary>Plans the actions that write a user's data: adding a job, and retrying a failed job with corrected data.</summary>
internal sealed class JobEdits(JobCatalog catalog, JobWriter writer, JobQueue queue)
{
    /// <summary>
    /// A worker can finish and remove a new job immediately. A marker therefore records each executed preview, and outlives the
    /// preview.
    /// </summary>
    private const string AddOnce = """

        local function change(job)
            local nonce, given = unpack(cjson.decode(job.data))
            local marker = base .. 'quorate:added:' .. nonce
            if exists(marker) then return 'The job of this preview has already been added.' end
            write('SET', marker, 1, 'EX', 8 * 86400)
            return add(given)
        end
        """;

    private static readonly TimeSpan PreviewLifetime = TimeSpan.FromDays(7);

    public static string[] ActionsOf(IJobLibrary library) => library.Editor switch
    {
        null => library.QueueActions,
        { EditScript: null } => [SystemActions.AddJob, .. library.QueueActions],
        _ => [SystemActions.AddJob, SystemActions.EditJob, .. library.QueueActions],
    };

    /// <summary>Why a library lacks an action, as a sentence after a space; otherwise empty.</summary>
    public static string WhyLacking(IJobLibrary library, string action) => action switch
    {
        SystemActions.AddJob or SystemActions.EditJob when library.WhyNoEditor is { } why => " " + why,
        SystemActions.RetryJobs or SystemActions.RevokeJobs when library.Name == JobLibraries.Celery =>
            $" The connection string must allow {SystemCapabilities.WatchCelery}.",
        SystemActions.EditJob when library.Name == JobLibraries.Celery => " Use add-job with the task as its template.",
        SystemActions.EditJob => " It does not keep failed jobs.",
        SystemActions.RerunJobs => " It does not keep completed jobs.",
        SystemActions.KillJobs => " Only Sidekiq has a set of retries.",
        _ => "",
    };

    public async Task<Plan> PlanAddAsync(SystemActionRequest request)
    {
        var editor = queue.Library.Editor!;
        var nonce = request.Preview is null ? Guid.CreateVersion7(queue.Store.Time.GetUtcNow()) : NonceOf(request.Preview);
        var template = request.Jobs is [var named]
            ? await FindAsync(named, request.State is { } state ? [state] : queue.States)
            : null;
        var name = request.JobName ?? template?.Name;
        var job = new NewJob(queue, nonce, name, JsonElement.Parse(request.Value!), template);
        var (id, given) = editor.Create(job);
        var script = new JobScript(queue, SystemActions.AddJob, writer)
        {
            Transitions = $"{queue.Library.Script}\n{editor.AddScript}{AddOnce}",
            Data = IJobEditor.Json(new[] { $"{nonce:N}", given }),
        };
        await script.RequireChangeAsync(isPreview: true);
        List<SystemChange> changes =
            [new(id, null, JobStates.Ready), new("Name", null, name), new("Data", null, Shown(request.Value!))];
        if (job.Options.Count > 0)
        {
            changes.Add(new("Options", null, Shown(IJobEditor.Json(job.Options), Inspection.ShownBytes)));
        }

        var dropped = editor.OwnOptions.Where(option => template?.Options.GetValueOrDefault(option).AsText() is not (null or "0"))
            .Select(editor.PublicNameOf).Distinct().ToList();
        string[] losses = dropped is [] ? [] : [$"These options of the template are not copied: {string.Join(", ", dropped)}."];
        return new(changes, () => script.RequireChangeAsync(isPreview: false))
        {
            IdSuffix = $"-{nonce:N}",
            Consequences = [editor.AddConsequence, .. losses],
        };
    }

    public async Task<Plan> PlanEditAsync(SystemActionRequest request)
    {
        var editor = queue.Library.Editor!;
        var states = queue.States.Where(
            state => state is JobStates.Failed or JobStates.Retrying && (request.State ?? state) == state);
        var job = await FindAsync(request.Jobs![0], states);
        var value = editor.Correct(job, JsonElement.Parse(request.Value!), queue.Store.Time.GetUtcNow());
        var script = new JobScript(queue, SystemActions.RetryJobs, writer)
        {
            Transitions = $"""
                {queue.Library.Script}
                local retry = change
                local function change(job)
                    local given = cjson.decode(job.data)
                    job.data = given.hint
                    {editor.EditScript}
                    return retry(job)
                end
                """,
            Data = IJobEditor.Json(new { hint = job.Hint, value }),
        };
        var outcome = (await script.PreviewAsync([job]))[0];
        RequireChanged(outcome);
        JobRun? run = null;
        var before = Shown(Encoding.UTF8.GetString(job.Arguments));
        return new([new(job.Id, job.State, JobStates.Ready), new("Data", before, Shown(request.Value!))], ApplyAsync)
        {
            Seen = new object[] { JobSelection.StampOf(job), SHA256.HashData(job.Arguments) },
            Consequences = outcome.Note == "" ? [] : [outcome.Note],
            Objects = outcome.RelatedTo(job.Id),
            Notes = outcome.NotesOn(job.Id),
            Follow = _ => run!.Progress,
        };

        async Task ApplyAsync()
        {
            run = catalog.Start(queue, SystemActions.EditJob, null, 1, async started =>
            {
                await new JobExecution(queue, queue.SetsOf(job.State), script, writer, started).ChangeListedAsync([job]);
                started.Advance(1);
            });
            await run.RequireChangeAsync();
        }
    }

    private static string Shown(string data, int length = Job.ListedBytes) =>
        data.Length > length ? JobData.Cut(data, length) + "…" : data;

    private static void RequireChanged(JobOutcome outcome)
    {
        if (!outcome.IsChanged)
        {
            throw Plan.Refuse(outcome.Reason);
        }
    }

    /// <summary>The first 12 digits of a version 7 UUID are its time in milliseconds.</summary>
    private Guid NonceOf(string preview)
    {
        var digits = preview[(preview.LastIndexOf('-') + 1)..];
        var oldest = (queue.Store.Time.GetUtcNow() - PreviewLifetime).ToUnixTimeMilliseconds();
        return Guid.TryParseExact(digits, "N", out var nonce) && Convert.ToInt64($"{nonce:N}"[..12], 16) > oldest ? nonce
            : throw Plan.Refuse("The preview is not valid, or is older than 7 days. Nothing was changed. Request a new preview.");
    }

    private async Task<Job> FindAsync(string id, IEnumerable<string> states)
    {
        var job = (await JobSearch.FindAsync(queue, [id], states, JobDepth.Full)).FirstOrDefault()
            ?? throw Plan.Refuse($"Job {id}: The queue has no such job in the states {string.Join(", ", states)}.");
        return job.IsUnknown ? throw Plan.Refuse($"Job {id}: {Job.UnknownFormat}") : job;
    }
}
