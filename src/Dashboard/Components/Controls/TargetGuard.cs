namespace Quorate.Dashboard.Components.Controls;

/// <summary>
/// Binds a confirmation to the facts that its dialog has shown. The guard records them when the dialog opens, and
/// sends their revision with the request. Newer facts block the dialog until the user accepts them.
/// </summary>
/// <remarks>
/// Revisions have no order, and a page can lag behind the gateway. A change of the page's copy therefore only causes
/// a read, and only a read replaces the facts.
/// </remarks>
internal sealed class TargetGuard
{
    private Definition _target;
    private int _reads;

    public TargetGuard(Definition target)
    {
        _target = target;
        Recorded = target.Shown;
    }

    public string Name => _target.Name;

    /// <summary>What the dialog shows and confirms. Null until it has been read.</summary>
    public DefinitionState? Recorded { get; private set; }

    /// <summary>The object's state, if it differs from <see cref="Recorded"/>.</summary>
    public DefinitionState? Changed { get; private set; }

    public bool IsGone { get; private set; }

    public bool Holds => Recorded is not null && Changed is null && !IsGone;

    public bool NeedsReads => Recorded is null || !_target.IsReadOnce;

    /// <summary>Whether the target is the object of this guard, in the same region.</summary>
    public bool IsFor(Definition target) => target.Name == Name && target.ChosenRegion == _target.ChosenRegion;

    /// <returns>Whether the page's copy has changed.</returns>
    public bool Follow(Definition target)
    {
        var hasChanged = target.Shown?.Identity != _target.Shown?.Identity;
        _target = target;
        return hasChanged;
    }

    public async Task ReadAsync()
    {
        var read = ++_reads;
        var current = await _target.ReadAsync();
        if (read != _reads)
        {
            return;
        }

        IsGone = current is null;
        Recorded ??= current;
        Changed = current?.Identity == Recorded?.Identity ? null : current;
    }

    public void Accept()
    {
        Recorded = Changed ?? Recorded;
        Changed = null;
    }

    /// <param name="write">Its client sends the recorded revision.</param>
    /// <exception cref="ExplainedException">The object has changed.</exception>
    public async Task WriteAsync(Func<QuorateClient, Task> write, Text text)
    {
        var confirmed = Recorded!;
        var client = _target.Client;
        if (confirmed.Tag is { } tag && _target.HasRevision)
        {
            client = client.IfMatch(tag);
        }
        else if (NeedsReads)
        {
            await ReadAsync();
            RequireUnchanged(confirmed, text);
        }

        try
        {
            await write(client);
        }
        catch (QuorateException rejected) when (rejected.Problem.Status is 404 or 409 or 412)
        {
            await Failures.OfAsync(ReadAsync, text);
            RequireUnchanged(confirmed, text);
            throw;
        }
    }

    private void RequireUnchanged(DefinitionState confirmed, Text text)
    {
        if (!Holds || !ReferenceEquals(confirmed, Recorded))
        {
            throw new ExplainedException(text["Target.Refused"]);
        }
    }
}
