using System.Diagnostics;
using Quorate.Common.Actions;

namespace Quorate.Cli;

/// <summary>Previews one action, applies a preview, and follows the resulting operation. The JSON output is one line.</summary>
internal sealed class ActionRun(Call call, string system, ActionInfo action, string target, SystemActionRequest request)
{
    /// <summary>Without a quorum, only the gateway that runs an operation knows it, and a proxy may choose another.</summary>
    private const int MaxMisses = 40;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(2);

    private readonly Stopwatch _sinceProgress = Stopwatch.StartNew();
    private readonly HashSet<string> _notices = [];

    public async Task PreviewAsync()
    {
        var preview = await ShowPreviewAsync();
        call.Print(preview, $"Nothing was changed. To apply this preview, add: --confirm {preview.Id} --reason <reason>");
    }

    public async Task PreviewAndApplyAsync()
    {
        var preview = await ShowPreviewAsync();
        if (preview.Count is { Selected: 0 })
        {
            throw new ExitException(Exit.Conflict, "The action skips every matching job. Nothing was changed.");
        }

        await ApplyAsync(preview.Id, preview);
    }

    /// <param name="shown">The preview, if this command has printed it.</param>
    public async Task ApplyAsync(string id, SystemPreview? shown = null)
    {
        var result = await SendAsync(id, shown);
        if (shown is null)
        {
            PrintChanges(result);
        }

        Warn(result);
        if (result.Operation is null)
        {
            var applied = result.Remaining is { } remaining ? $"Applied. Up to {remaining} remain." : "Applied.";
            call.Print(result, string.Join(' ', [applied, .. result.Outcome ?? []]));
            return;
        }

        var ended = await FollowAsync(result.Operation);
        call.Print(result with { Operation = ended }, $"Jobs changed: {ended.Changed}. Skipped: {ended.Skipped}.");
        foreach (var (reason, count) in ended.SkipReasons)
        {
            Call.Complain($"Skipped {count}: {reason}");
        }

        if (ended.State != JobOperation.Done)
        {
            throw new ExitException(Exit.Failed, $"The operation failed, and its changes remain: {ended.Error}");
        }

        if (ended.Changed == 0)
        {
            throw new ExitException(Exit.Conflict, "No job was changed.");
        }
    }

    private static string? WithSource(string? value, string? source) =>
        source is null ? value : $"{value ?? "-"} ({source})";

    private async Task<SystemPreview> ShowPreviewAsync()
    {
        // Counting many jobs can outlast the timeout of one request. The gateway paces the repeated requests.
        var counted = action.Reads("reportsCount") ? request with { ReportsCount = true } : request;
        var preview = await RequestAsync();
        while (preview.Count is { IsComplete: false } count)
        {
            ReportProgress($"Counting jobs: {count.Scanned} of {count.Total} examined.");
            preview = await RequestAsync();
        }

        PrintChanges(preview);
        if (action.IsDestructive && request.KeepSource != true)
        {
            Call.Complain($"Warning: {action.Name} can lose data or a position.");
        }

        Warn(preview);
        return preview;

        Task<SystemPreview> RequestAsync() => call.Client.PreviewSystemActionAsync(system, action.Name, target, counted, call.Stop);
    }

    private async Task<SystemPreview> SendAsync(string id, SystemPreview? shown)
    {
        try
        {
            return await call.Client.ActOnSystemAsync(system, action.Name, target, request with { Preview = id }, call.Reason!, call.Stop);
        }
        catch (QuorateException pending) when (pending.Code == QuorateException.ApprovalNeeded)
        {
            // An approval covers one preview, and a new preview can have another id.
            if (shown is not null)
            {
                call.Print(shown, "Nothing was changed yet.");
            }

            throw new ExitException(Exit.Denied, $"{pending.Message} To send it again, repeat the command with --confirm {id}");
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException or QuorateException { Problem.Status: >= 500 })
        {
            Call.Complain("The action may have been applied. Check the system before you repeat it.");
            throw;
        }
    }

    private async Task<JobOperation> FollowAsync(JobOperation operation)
    {
        var misses = 0;
        try
        {
            while (operation.State == JobOperation.Running)
            {
                ReportProgress($"Jobs changed so far: {operation.Changed}.");
                await Task.Delay(PollInterval, call.Stop);
                try
                {
                    operation = await call.Client.GetJobOperationAsync(system, operation.Id, call.Stop);
                    misses = 0;
                }
                catch (QuorateException error) when (error.Code == ErrorCodes.NotFound && misses < MaxMisses)
                {
                    misses++;
                }
            }

            return operation;
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException or QuorateException)
        {
            Call.Complain($"The operation may still be running. See {Routes.OfSystem(system, "job-operations", operation.Id)}");
            call.Stop.ThrowIfCancellationRequested();

            // The code of the error, such as 'not found', would suggest that nothing has changed.
            throw new ExitException(Exit.Unavailable, error.Message);
        }
    }

    private void PrintChanges(SystemPreview preview)
    {
        if (call.Get(Call.Format) != "json")
        {
            var rows = preview.Changes.Select(change => new object?[]
            {
                change.Subject,
                WithSource(change.Before, change.BeforeSource),
                WithSource(change.After, change.AfterSource),
            });
            call.PrintTable(preview, ["SUBJECT", "BEFORE", "AFTER"], rows);
        }
    }

    /// <summary>An action can have consequences that its preview lacked. Each is printed once.</summary>
    private void Warn(SystemPreview preview)
    {
        List<string> notices =
        [
            .. (preview.Consequences ?? []).Select(consequence => $"Warning: {consequence}"),
            .. (preview.Skipped ?? []).Select(gap => $"Skipped: {gap.Request}: {gap.Why}"),
        ];
        if (preview.Count is { Skipped: > 0 } count)
        {
            notices.Add($"Jobs selected: {count.Selected}. Skipped: {count.Skipped}.");
        }

        if (preview.PayloadsHidden is { } policy)
        {
            notices.Add($"Stored values are hidden by payloads={policy}.");
        }

        foreach (var notice in notices.Except(_notices))
        {
            Call.Complain(notice);
        }

        _notices.UnionWith(notices);
    }

    private void ReportProgress(string sentence)
    {
        if (_sinceProgress.Elapsed >= ProgressInterval)
        {
            Call.Complain(sentence);
            _sinceProgress.Restart();
        }
    }
}
