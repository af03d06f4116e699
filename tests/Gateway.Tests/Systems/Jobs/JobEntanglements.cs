using Quorate.Client;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// Random actions on jobs that are tied to others: by a reused id, a schedule, a dependency or a deduplication. A live worker
/// shows what survives. Each case leaves only completed jobs behind.
/// </summary>
/// <param name="name">Begins each id and label.</param>
internal sealed class JobEntanglements(Random random, ScriptedJobDriver library, AttachedQueue queue, string name)
{
    private static readonly SystemActionRequest AllFailed = new() { All = true, State = JobStates.Failed };

    public async Task RunAsync(string kind)
    {
        Func<Task>[] cases = kind switch
        {
            JobLibraries.Rq => [() => ReuseAsync(SystemActions.DeleteJobs), () => ReuseAsync(SystemActions.RetryJobs), DependAsync],
            JobLibraries.Bull => [() => ReuseAsync(SystemActions.DeleteJobs), RepeatAsync],
            JobLibraries.BullMq => [() => ReuseAsync(SystemActions.DeleteJobs), CancelFlowAsync, DeduplicateAsync],
            _ => [],
        };
        library.IsBroken = true;
        foreach (var each in cases)
        {
            await each();
        }
    }

    private static string TextOf(SystemPreview preview) =>
        string.Join(' ', [.. preview.Consequences ?? [], .. preview.Skipped?.Select(gap => gap.Why) ?? []]);

    private Task AddAsync(string id, string error = "", bool isDelayed = false) =>
        library.CallAsync(new { command = "named", id, label = id, error, isDelayed });

    private Task RunsOnceAsync(string label) => Eventually.HoldsAsync(() => library.Runs.Count(run => run == label + "|") == 1);

    private Task CountsAsync(Predicate<JobCounts> expected) =>
        Eventually.HoldsAsync(async () => expected(await library.CountAsync()));

    private async Task ActUnlessRefusedAsync(string action, SystemPreview? preview)
    {
        try
        {
            await queue.ActAsync(action, AllFailed, preview);
        }
        catch (QuorateException refusal) when (refusal.Code == ErrorCodes.ActionRefused)
        {
            // No failed job is left.
        }
    }

    /// <summary>The id of a failed job is used again, before or after the preview.</summary>
    private async Task ReuseAsync(string action)
    {
        var id = $"{name}-{action}";
        await AddAsync(id, "boom");
        await CountsAsync(counts => counts.Failed == 1);
        var early = await queue.PreviewAsync(action, AllFailed);
        await AddAsync(id, isDelayed: true);
        SystemPreview?[] previews = [early, null];
        random.Shuffle(previews);
        foreach (var preview in previews)
        {
            await ActUnlessRefusedAsync(action, preview);
        }

        Assert.Equal(JobStates.Delayed, (await queue.GetAsync(id)).State);
        await queue.ChangeOneAsync(SystemActions.RunJobs, id);
        await RunsOnceAsync(id);
        await CountsAsync(counts => counts is { Ready: 0, Active: 0 });
        await ActUnlessRefusedAsync(SystemActions.RetryJobs, null);
        await ActUnlessRefusedAsync(SystemActions.DeleteJobs, null);
        await CountsAsync(counts => counts is { Ready: 0, Active: 0, Failed: 0, Delayed: 0 });
        Assert.Equal(JobStates.Completed, (await queue.GetAsync(id)).State);
        await RunsOnceAsync(id);
    }

    private async Task DependAsync()
    {
        string[] parents = [$"{name}-a", $"{name}-b"];
        await AddAsync(parents[0]);
        await AddAsync(parents[1], isDelayed: true);
        await RunsOnceAsync(parents[0]);
        await CountsAsync(counts => counts.Active == 0);
        var merge = await library.CallAsync(new { command = "follow", label = $"{name}-merge", parent = parents });

        var request = new SystemActionRequest { All = true, State = JobStates.Completed };
        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, request);
        await queue.ActAsync(SystemActions.DeleteJobs, request, preview);

        Assert.Contains($"Dependents: {merge}", TextOf(preview));
        Assert.Equal(parents[0], Assert.Single((await queue.ListAsync(JobStates.Completed)).Items).Id);
        await queue.ChangeOneAsync(SystemActions.RunJobs, parents[1]);
        await RunsOnceAsync($"{name}-merge");
    }

    private async Task RepeatAsync()
    {
        await library.CallAsync(
            new { command = "failing", label = name, options = new { repeat = new { every = 100, limit = 1 } } });
        await CountsAsync(counts => counts.Failed == 1);
        var run = Assert.Single((await queue.ListAsync(JobStates.Failed)).Items);

        Assert.Contains("later runs", await queue.RefusalAsync(SystemActions.EditJob, new(Value: "{}") { Jobs = [run.Id] }));
        await library.CallAsync(new { command = "unrepeat" });
        await queue.ChangeOneAsync(SystemActions.DeleteJobs, run.Id);
    }

    /// <summary>
    /// A root, a blocked child, and grandchildren in two queues. A selection of all blocked jobs has both parents.
    /// </summary>
    private async Task CancelFlowAsync()
    {
        SystemActionRequest[] requests = [new() { All = true, State = JobStates.Blocked }, new()];
        foreach (var selection in requests)
        {
            var leaves = random.Next(2, 7);
            var root = await library.CallAsync(new { command = "tree", label = $"{name}-flow", leaves });
            var request = selection.All is null ? new() { Jobs = [$"{root}"] } : selection;
            var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, request);

            Assert.Equal(leaves + 2, preview.Count!.Selected);
            Assert.Equal(leaves + 2, (await queue.ExportAsync(request, preview)).Count(line => line.Record!.Any(item => item.Name == "opts")));
            Assert.Equal(leaves + 2, (await queue.ActAsync(SystemActions.DeleteJobs, request, preview))!.Changed);
            Assert.Equal(0, (await library.CallAsync(new { command = "remaining" })).GetInt32());
        }

        Assert.DoesNotContain($"{name}-flow|", library.Runs);
    }

    /// <summary>The second job is stored beside the first while that runs. The first then waits for its next attempt.</summary>
    private async Task DeduplicateAsync()
    {
        var options = new { attempts = 2, backoff = 3_600_000, deduplication = new { id = name, keepLastIfActive = true } };
        library.IsHolding = true;
        await library.CallAsync(new { command = "failing", label = $"hold late {name}", options });
        await CountsAsync(counts => counts.Active == 1);
        await library.CallAsync(new { command = "failing", label = $"{name}-second", options });
        library.IsHolding = false;
        await CountsAsync(counts => counts.Delayed == 1);

        var request = new SystemActionRequest { All = true, State = JobStates.Delayed };
        var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, request);
        var record = Assert.Single(await queue.ExportAsync(request, preview)).Record!;

        Assert.Contains("is discarded too", TextOf(preview));
        Assert.Contains(record, item => item.Value.Contains($"{name}-second", StringComparison.Ordinal));
        Assert.Contains(record, item => item.Name == "opts" && item.Value.Contains("backoff", StringComparison.Ordinal));
        await queue.ActAsync(SystemActions.DeleteJobs, request, preview);
    }
}
