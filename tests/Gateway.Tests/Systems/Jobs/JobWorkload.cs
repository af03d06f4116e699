using System.Text.RegularExpressions;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// Random jobs and random actions beside a live worker. Jobs arrive, fail and finish between each preview and its action. The
/// library is the judge: in the end, each job has run exactly once, or a preview has selected it and the result has counted it.
/// A seed fixes the choices, but not the workers' timing.
/// </summary>
internal sealed partial class JobWorkload(Random random, JobDriver library, AttachedQueue queue, ScriptMonitor monitor, JobQueueView row)
{
    private const int MaxCommandsPerScript = 5000;
    private const int MaxBytesPerScript = 2 << 20;
    private const int RoundsPerBurst = 25;
    private const int MinPadding = 100;
    private const int MaxPadding = 5_000_000;

    private readonly List<string> _added = [];
    private readonly HashSet<string> _previewedForDeletion = [];
    private readonly Dictionary<string, int> _paddings = [];
    private readonly bool _keepsFailed = row.States.Contains(JobStates.Failed);
    private long _deleted;
    private long _revived;
    private int _schedules;

    public string Summary => $"{_added.Count} jobs, {_deleted} deleted, {_revived} retried or run early, {_schedules} schedules";

    private List<string> Runs => [.. library.Runs.Select(line => Label().Match(line).Value).Where(label => label != "")];

    public async Task RunAsync(int rounds)
    {
        if (row.Library is JobLibraries.Bull or JobLibraries.BullMq)
        {
            await library.AddVariantAsync(JobDriver.Schedule, $"report{_schedules++}", "");
        }

        library.IsBroken = true;
        for (var round = 1; round <= rounds; round++)
        {
            await AddAsync(round % RoundsPerBurst == 0 ? 300 : random.Next(4, 9));
            if (round % 10 == 1)
            {
                _added.Add($"task{_added.Count}x");
                await library.AddAsync(Padded(_added[^1], MaxPadding), isDelayed: _keepsFailed);
            }

            var (action, request) = await ChooseAsync(round);
            await ActAsync(action, request, isBusy: true);
            if (round % 10 == 0)
            {
                await queue.AgreeAsync(library, _ => true);
            }
        }

        await DrainAsync();
        var runs = Runs;
        Assert.DoesNotContain(runs.CountBy(label => label), each => each.Value > 1);
        Assert.Empty(_added.Except(runs).Except(_previewedForDeletion));
        Assert.Equal(_added.Count - runs.Count, _deleted);
        await queue.AgreeAsync(library, counts => counts is { Ready: 0, Failed: null or 0 } && counts.Delayed == _schedules);
    }

    [GeneratedRegex("(parent of )?(hold )?task[0-9]+x")]
    private static partial Regex Label();

    private static string LabelOf(JobView job) => Label().Match($"{job.Details.GetValueOrDefault("call")} {job.Arguments}").Value;

    /// <summary>By default, most jobs are small and a few have hundreds of kilobytes.</summary>
    private string Padded(string label, int? bytes = null)
    {
        _paddings[label] = bytes ?? (int)(MinPadding * Math.Pow(5000, Math.Pow(random.NextDouble(), 4)));
        return label + new string('~', _paddings[label]);
    }

    private async Task AddAsync(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var label = $"{(random.Next(4) == 0 ? "hold " : "")}task{_added.Count}x";
            var error = _keepsFailed && random.Next(3) == 0 ? $"error{random.Next(2)}" : "";
            _added.Add(label);
            switch (random.Next(6))
            {
                case 0 when _keepsFailed:
                    await library.AddAsync(Padded(label), error, isDelayed: true, priority: random.Next(3));
                    break;
                case 1:
                    await library.AddVariantAsync(JobDriver.Soon, Padded(label), error);
                    break;
                case 2 when _keepsFailed:
                    await library.AddVariantAsync(JobDriver.Backoff, label, "error0");
                    break;
                case 3 when row.Library is JobLibraries.BullMq or JobLibraries.Hangfire:
                    _added.Add($"parent of {label}");
                    await library.AddVariantAsync(JobDriver.Flow, label, error);
                    break;
                default:
                    await library.AddAsync(Padded(label), error);
                    break;
            }
        }
    }

    /// <summary>The first rounds cover the most destructive selections, so that a short run has them too.</summary>
    private async Task<(string Action, SystemActionRequest Request)> ChooseAsync(int round)
    {
        string[] states = [.. row.States.Where(each => each is not (JobStates.Active or JobStates.Reserved))];
        var state = states[random.Next(states.Length)];
        if (round <= 2 || !_keepsFailed)
        {
            return (SystemActions.DeleteJobs, new() { All = true, State = round == 1 && _keepsFailed ? JobStates.Delayed : JobStates.Ready });
        }

        var page = await queue.ListAsync(state, limit: 20);
        var actions = page.Actions.Intersect([SystemActions.RetryJobs, SystemActions.RunJobs, SystemActions.DeleteJobs]).ToList();
        if (actions is [] || page.Items is [])
        {
            return (SystemActions.RetryJobs, new() { All = true, State = JobStates.Failed });
        }

        var job = page.Items[random.Next(page.Items.Count)];
        SystemActionRequest request = random.Next(4) switch
        {
            0 => new() { Jobs = [job.Id, page.Items[0].Id] },
            1 when job.ErrorGroup is not null => new() { ErrorGroup = job.ErrorGroup },
            2 => new() { All = true, Text = $"{random.Next(10)}x" },
            _ => new() { All = true },
        };
        return (actions[random.Next(actions.Count)], request with { State = state });
    }

    private async Task ActAsync(string action, SystemActionRequest request, bool isBusy)
    {
        try
        {
            var preview = await queue.PreviewAsync(action, request);
            var isListable = action == SystemActions.DeleteJobs || preview.Count!.Selected <= 100;
            var selected = isListable ? await queue.ExportAsync(request, preview) : null;
            Assert.All(selected ?? [], RequireComplete);
            if (isBusy)
            {
                library.IsHolding = random.Next(2) == 0;
                library.IsBroken = random.Next(4) != 0;
                await AddAsync(random.Next(2, 6));
            }

            var done = (await queue.ActAsync(action, request, preview))!;
            Assert.InRange(done.Changed, 0, preview.Count!.Selected);
            Assert.Equal(preview.Count.Selected + preview.Count.Skipped, done.Changed + done.Skipped);
            Judge(await monitor.TakeAsync(), selected);
            if (action != SystemActions.DeleteJobs)
            {
                _revived += done.Changed;
            }
            else if (request.State != JobStates.Completed)
            {
                _previewedForDeletion.UnionWith(selected!.Select(LabelOf));
                _deleted += done.Changed;
            }
        }
        catch (QuorateException refusal) when (refusal.Code == ErrorCodes.ActionRefused)
        {
            Judge(await monitor.TakeAsync(), []);
        }
        finally
        {
            library.IsHolding = isBusy;
        }
    }

    private void RequireComplete(JobView line)
    {
        Assert.False(line.IsTruncated);
        Assert.InRange(line.Bytes, _paddings.GetValueOrDefault(LabelOf(line)), long.MaxValue);
        Assert.True(
            line.Entry is not null || line.Record is [_, ..] || line.Details.ContainsKey("data"), $"{line.Id} lacks its record");
    }

    /// <summary>Each script is bounded, and takes only previewed jobs out of their sets. A released parent is an announced effect.</summary>
    private void Judge(List<MonitoredScript> scripts, List<JobView>? selected)
    {
        Assert.All(scripts, script => Assert.InRange(script.Commands.Count, 0, MaxCommandsPerScript));
        Assert.All(scripts.Where(script => script.Bytes > MaxBytesPerScript), script => Assert.InRange(script.Jobs, 0, 1));
        var removed = scripts.SelectMany(script => script.Commands)
            .Where(words => words[0] is "ZREM" or "LREM" && words[1].Split(':')[^1] is not ("waiting-children" or "deleted"))
            .Select(words => words[^1]);
        var hasIds = row.Library is not (JobLibraries.Sidekiq or JobLibraries.Celery);
        foreach (var member in selected is null ? [] : removed)
        {
            Assert.Contains(selected!, job => hasIds ? member == job.Id : member.Contains(job.Id, StringComparison.Ordinal));
        }
    }

    /// <summary>Lets every remaining job succeed.</summary>
    private async Task DrainAsync()
    {
        library.IsBroken = false;
        library.IsHolding = false;
        (string Action, string State)[] waiting =
        [
            (SystemActions.RetryJobs, JobStates.Failed), (SystemActions.RetryJobs, JobStates.Retrying),
            (SystemActions.RunJobs, JobStates.Delayed),
        ];
        var progressAt = DateTime.UtcNow;
        for (var runs = 0; runs + _deleted < _added.Count; await Task.Delay(200))
        {
            foreach (var (action, state) in waiting.Where(each => _keepsFailed && row.States.Contains(each.State)))
            {
                await ActAsync(action, new() { All = true, State = state, Text = "task" }, isBusy: false);
            }

            progressAt = Runs.Count > runs ? DateTime.UtcNow : progressAt;
            runs = Runs.Count;
            var missing = _added.Except(Runs).Except(_previewedForDeletion);
            Assert.True(DateTime.UtcNow < progressAt + Eventually.Deadline, $"{Summary}. Lost: {string.Join(", ", missing)}");
        }
    }
}
