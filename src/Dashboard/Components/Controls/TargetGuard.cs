using System.Globalization;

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
    private bool _hasAccepted;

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

    /// <summary>Whether the object has changed again after the user accepted a change.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>
    /// Whether the user has chosen to act on a busy object whatever its traffic has changed. The request then carries
    /// only <see cref="DefinitionState.RevisionWithoutTraffic"/>.
    /// </summary>
    public bool FollowsTraffic { get; private set; }

    /// <summary>The value of <c>If-Match</c>; null if there is none.</summary>
    public string? Tag
    {
        get
        {
            if (!_target.HasRevision)
            {
                return null;
            }

            return FollowsTraffic
                ? Recorded?.RevisionWithoutTraffic?.ToString(CultureInfo.InvariantCulture)
                : Recorded?.Tag;
        }
    }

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
        IsBusy |= _target.CanBeBusy && _hasAccepted && Changed is not null;
        AcceptTraffic();
    }

    public void Accept()
    {
        Recorded = Changed ?? Recorded;
        Changed = null;
        _hasAccepted = true;
    }

    public void SetFollowsTraffic(bool follows)
    {
        FollowsTraffic = follows && IsBusy;
        AcceptTraffic();
    }

    /// <param name="write">Its client sends the recorded revision.</param>
    /// <exception cref="ExplainedException">The object has changed.</exception>
    public async Task WriteAsync(Func<QuorateClient, Task> write, Text text)
    {
        var confirmed = Recorded!;
        var client = _target.Client;
        if (Tag is { } tag)
        {
            client = client.IfMatch(tag);
        }
        else if (NeedsReads && !FollowsTraffic)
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

    private void AcceptTraffic()
    {
        if (FollowsTraffic && Changed?.RevisionWithoutTraffic == Recorded?.RevisionWithoutTraffic)
        {
            Accept();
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
