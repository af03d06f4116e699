namespace Quorate.Dashboard.Components.Controls;

/// <summary>
/// Keeps an open dialog from overwriting a change that its user has not seen. After a conflict, the dialog shows the
/// other change and merges it into its form. A second confirmation writes over exactly that revision.
/// </summary>
internal sealed class ChangeGuard
{
    private Definition? _target;
    private DefinitionState? _seen;
    private bool _hasConflicted;

    /// <summary>The other change, if the last attempt met one that has visible fields.</summary>
    public (JsonElement Before, JsonElement After)? Conflict { get; private set; }

    /// <summary>The value of <c>If-Match</c>; null if there is none.</summary>
    public long? Revision
    {
        get
        {
            if (_target is not { HasRevision: true })
            {
                return null;
            }

            return _seen is null ? 0 : _seen.Revision;
        }
    }

    public void Begin(Definition? target)
    {
        _target = target;
        _seen = target?.Shown;
        _hasConflicted = false;
        Conflict = null;
    }

    /// <summary>
    /// Follows a typed name or a late read. A live page's newer state is not in the form, so it is ignored.
    /// </summary>
    public void Follow(Definition? target)
    {
        if (target?.Name != _target?.Name || target?.Shown is null || (_seen is null && !_hasConflicted))
        {
            Begin(target);
        }

        _target = target;
    }

    /// <exception cref="ExplainedException">The object has changed, or a new one's name is taken.</exception>
    public async Task SaveAsync(Func<QuorateClient, Task> write, EventCallback<OtherChange> merge, Text text)
    {
        var target = _target!;

        // Reading first also keeps a request that must fail from waiting for an approval.
        if (_seen?.Revision is null)
        {
            var current = await target.ReadAsync();
            if (!IsSeen(current))
            {
                throw await ExplainAsync(target, current, merge, text);
            }
        }

        try
        {
            await write(Revision is { } revision ? target.Client.IfMatch(revision) : target.Client);
        }
        catch (QuorateException rejected) when (rejected.Code == ErrorCodes.RevisionMismatch)
        {
            throw await ExplainAsync(target, await target.ReadAsync(), merge, text);
        }
    }

    private bool IsSeen(DefinitionState? current)
    {
        if (current is null || _seen is null)
        {
            return current is null && _seen is null;
        }

        return JsonElement.DeepEquals(current.Fields, _seen.Fields);
    }

    private async Task<ExplainedException> ExplainAsync(
        Definition target, DefinitionState? current, EventCallback<OtherChange> merge, Text text)
    {
        if (target.Shown is null)
        {
            return new ExplainedException(text["CounterForm.Exists", target.Name], field: "name");
        }

        var before = _seen ?? target.Shown;
        _seen = current;
        _hasConflicted = true;
        Conflict = null;
        if (current is null)
        {
            return new ExplainedException(text["Overwrite.Deleted", target.Name]);
        }

        Conflict = (before.Fields, current.Fields);
        await merge.InvokeAsync(new OtherChange(before.Stored, current.Stored));
        return new ExplainedException(text["Overwrite.Merged", target.Name]);
    }
}
