using System.Text.Json.Nodes;
using Quorate.Common.Problems;
using static Quorate.Cli.Config.ConfigSection;

namespace Quorate.Cli.Config;

/// <summary>
/// Finds what would stop a plan before anything is written. The gateway validates each object in a dry run. It cannot know
/// the plan's other changes, so references, limits and deletions are checked here.
/// </summary>
internal sealed class PlanValidator(ConfigPlan plan, bool prunes)
{
    private readonly ConfigErrors _errors = plan.File.Errors;
    private readonly HashSet<ObjectId> _deleted = [.. plan.Deletions.Where(_ => prunes).Select(change => change.Id)];

    /// <summary>
    /// Validates for <c>diff</c>, which any reader may run, so a missing permission is no error. It connects to no attached
    /// system, because that would send a secret to a host that nobody has reviewed yet.
    /// </summary>
    /// <exception cref="ExitException">The file has errors.</exception>
    public async Task CheckForDiffAsync()
    {
        CheckReferences();
        CheckLimits();
        if (plan.Gateway.IsAdministrator)
        {
            new CallerAccess(plan.File, plan.Gateway).Check();
        }

        _errors.ThrowIfAny();

        // Each dry run of a mere reader would only add a denial to the audit log.
        var mayWrite = plan.Gateway.Caller.Grants.Any(grant => grant.Level != AccessLevels.Read);
        foreach (var change in mayWrite ? plan.Writes : [])
        {
            await DryRunAsync(change, isDiff: true);
        }

        _errors.ThrowIfAny();
    }

    /// <exception cref="ExitException">The file has errors, or the caller may not make a change.</exception>
    public async Task CheckForApplyAsync()
    {
        CheckReferences();
        CheckLimits();
        CheckViewsInUse();
        new CallerAccess(plan.File, plan.Gateway).Check();
        _errors.ThrowIfAny();
        foreach (var change in plan.Writes)
        {
            await DryRunAsync(change, isDiff: false);
        }

        foreach (var id in _deleted.Where(_ => !plan.Gateway.IsAdministrator))
        {
            await CheckMayDeleteAsync(id);
        }

        _errors.ThrowIfAny();
    }

    /// <summary>The gateway allows these references, but the objects lose what the deleted ones gave them.</summary>
    public IEnumerable<(ObjectId Id, ObjectId Deleted)> ReferencesToDeleted() =>
        from each in plan.Gateway.Objects
        where !_deleted.Contains(each.Key) && !plan.File.Objects.ContainsKey(each.Key)
        from reference in each.Key.Section.ReferencesOf(each.Value)
        where _deleted.Contains(reference.Target)
        select (each.Key, reference.Target);

    private bool IsNew(ObjectId id) => plan.File.Objects.ContainsKey(id) && !plan.Gateway.Has(id);

    private void CheckReferences()
    {
        foreach (var (id, body) in plan.File.Objects)
        {
            // The gateway lets a view keep a system that has been removed.
            var tolerated = id.Section.ReferencesOf(id.Section == Views ? plan.Gateway.Objects.GetValueOrDefault(id) : null);
            var references = id.Section.ReferencesOf(body).Where(each => plan.Gateway.Sections.Contains(each.Target.Section));
            foreach (var (field, target) in references)
            {
                if (_deleted.Contains(target))
                {
                    _errors.Add(id, field, $"The {target} is not in the file, so --prune would delete it.");
                }
                else if (!plan.Gateway.Has(target) && !IsNew(target) && !tolerated.Exists(each => each.Target == target))
                {
                    _errors.Add(id, field, $"There is no {target.Section.Noun} '{target.Name}' in the file or at the gateway.");
                }
            }
        }
    }

    private void CheckLimits()
    {
        CheckOverrideLimit();
        foreach (var section in plan.File.Sections)
        {
            var room = section.Limit - plan.Gateway.Stored(section).Count();
            if (plan.File.Objects.Keys.Where(id => id.Section == section && IsNew(id)).Skip(room).FirstOrDefault() is { } id)
            {
                _errors.Add(id, null, $"A gateway stores at most {section.Limit} {section.Name}, and deletions come last.");
            }
        }
    }

    private void CheckOverrideLimit()
    {
        var overrides = plan.Gateway.Stored(Overrides).Union(plan.File.Objects.Keys.Where(id => id.Section == Overrides));
        foreach (var ofRule in overrides.GroupBy(id => id.Name.Split(' ')[0]))
        {
            if (ofRule.Skip(OverrideScope.MaxPerRule).FirstOrDefault(IsNew) is { } id)
            {
                _errors.Add(id, null, $"A rule has at most {OverrideScope.MaxPerRule} overrides, and deletions come last.");
            }
        }
    }

    private void CheckViewsInUse()
    {
        foreach (var view in _deleted.Where(id => id.Section == Views))
        {
            var channels = plan.Gateway.ViewChannels[view].Select(name => new ObjectId(Channels, name));
            if (channels.FirstOrDefault(id => !_deleted.Contains(id) && !plan.File.Objects.ContainsKey(id)) is { } channel)
            {
                _errors.Add(
                    view, null, $"--prune cannot delete this view, because the {channel} uses it. Add the view to the file.");
            }
        }
    }

    private async Task DryRunAsync(ConfigChange change, bool isDiff)
    {
        var body = change.Body!.DeepClone().AsObject();
        if (change.Id.Section.Reference is var (field, section))
        {
            // The gateway does not have the objects that the plan creates.
            (body[field] as JsonArray)?.RemoveAll(name => IsNew(new(section, (string)name!)));
            if (body[field] is JsonValue name && IsNew(new(section, (string)name!)))
            {
                body[field] = "";
            }
        }

        try
        {
            var response = await plan.DryRunAsync(change.Id, body, connects: !isDiff);
            if (change.Id.Section == Overrides
                && response.GetProperty("override").GetProperty("status").ValueEquals(AlertOverrideStatuses.NoMatch))
            {
                plan.Gateway.Unmatched.Add(change.Id);
            }
        }
        catch (QuorateException error) when (isDiff && error.Problem.Status == 403)
        {
            // The account that applies the file has to check this change.
        }
        catch (QuorateException error) when (error.Code == ErrorCodes.SystemUnavailable)
        {
            // A retry cannot help if the system denies the credentials.
            var failure = error.Problem.Extensions?.FirstOrDefault(member => member.Key == "failure").Value.ToString();
            var code = failure == FailureKinds.Denied ? Exit.Usage : Exit.Unavailable;
            _errors.Add(change.Id, Systems.SecretField, $"The gateway cannot use this system. {error.Problem.Detail}", code);
        }
        catch (QuorateException error) when (error.Problem.Status is 400 or 403 or 404 or 409 or 413 or 414)
        {
            var invalid = error.Problem.Field is "name" or "subject" ? null : error.Problem.Field;
            _errors.Add(change.Id, invalid, error.Problem.Detail, error.Problem.Status == 403 ? Exit.Denied : Exit.Usage);
        }
        catch (ArgumentException error)
        {
            _errors.Add(change.Id, null, error.Message);
        }
    }

    /// <summary>Deleting most objects needs the same permissions as writing them again.</summary>
    private async Task CheckMayDeleteAsync(ObjectId id)
    {
        if (id.Section.Area is { } area)
        {
            if (!plan.Gateway.Caller.Grants.Any(grant => grant.Allows(area, AccessLevels.Manage, id.Name)))
            {
                _errors.Add(id, null, $"--prune cannot delete this {id.Section.Noun}. That requires {area}:manage.", Exit.Denied);
            }

            return;
        }

        try
        {
            await plan.DryRunAsync(id, plan.Gateway.Objects[id], connects: true);
        }
        catch (QuorateException error) when (error.Problem.Status == 403)
        {
            _errors.Add(id, null, $"--prune cannot delete this {id.Section.Noun}. {error.Problem.Detail}", Exit.Denied);
        }
        catch (QuorateException error) when (error.Problem.Status == 400)
        {
            // An object that is no longer valid can still be deleted.
        }
    }
}
