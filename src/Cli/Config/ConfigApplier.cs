namespace Quorate.Cli.Config;

/// <summary>Sends the changes of a validated plan one by one, and reports what has become of each.</summary>
internal sealed class ConfigApplier(Call call, List<ConfigChange> changes, int unchanged)
{
    public async Task RunAsync()
    {
        try
        {
            foreach (var change in changes.Where(change => !IsBlocked(change)))
            {
                await SendAsync(change);
            }
        }
        finally
        {
            Report();
        }

        if (changes.Exists(change => change.Status == ChangeStatus.AwaitingApproval))
        {
            throw new ExitException(Exit.Denied, "Repeat the command after another user has granted the approvals.");
        }
    }

    private static string Describe(ConfigChange change) => change.Action switch
    {
        "reset" => $"reset {change.Id}",
        _ => $"{change.Action}d {change.Id}",
    };

    /// <summary>
    /// A change waits for earlier changes that await approval and that it may depend on. An approval of an account also lapses
    /// when any role changes.
    /// </summary>
    private bool IsBlocked(ConfigChange change) => changes.TakeWhile(earlier => earlier != change)
        .Where(earlier => earlier.Status != ChangeStatus.Applied)
        .Any(earlier => change.Body is null
            ? earlier.Body is not null || earlier.Id.Section.Reference?.Section == change.Id.Section
            : earlier.Id.Section == change.Id.Section.Reference?.Section);

    private async Task SendAsync(ConfigChange change)
    {
        call.Stop.ThrowIfCancellationRequested();
        change.Status = ChangeStatus.Unknown;
        try
        {
            await change.SendAsync(call);
            change.Status = ChangeStatus.Applied;

            // Each change is printed immediately, so that the output is also complete if the process is killed.
            call.PrintText(Describe(change));
        }
        catch (QuorateException error) when (error.Problem.Status == 202)
        {
            change.Status = ChangeStatus.AwaitingApproval;
            Call.Complain($"Awaiting approval: {change}. {error.Problem.Detail}");
        }
        catch (QuorateException error) when (error.Code == ErrorCodes.RevisionMismatch)
        {
            change.Status = ChangeStatus.NotApplied;
            Call.Complain(
                $"The {change.Id} has changed since it was read. Run 'quorate config diff' to see the change.");
            throw;
        }
        catch (QuorateException error) when (error.Problem.Status < 500)
        {
            change.Status = ChangeStatus.NotApplied;
            Call.Complain($"The gateway rejected the change: {change}.");
            throw;
        }
    }

    private void Report()
    {
        var applied = changes.Where(change => change.Status == ChangeStatus.Applied).ToList();
        var created = applied.Count(change => change.Action == "create");
        var updated = applied.Count(change => change.Action == "update");
        var deleted = applied.Count - created - updated;
        var results =
            changes.Select(change => new { Section = change.Id.Section.Name, change.Id.Name, change.Action, change.Status });
        call.Print(
            new { created, updated, deleted, unchanged, changes = results },
            $"{created} created, {updated} updated, {deleted} deleted, {unchanged} unchanged.");
        if (applied.Count == changes.Count)
        {
            return;
        }

        foreach (var change in changes.Where(change => change.Status is ChangeStatus.Unknown or ChangeStatus.NotApplied))
        {
            Call.Complain(
                change.Status == ChangeStatus.Unknown ? $"Sent, but not confirmed: {change}." : $"Not applied: {change}.");
        }

        Call.Complain($"Applied {applied.Count} of {changes.Count} changes. The command can be repeated safely.");
    }
}
