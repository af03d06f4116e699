using MudBlazor;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>Watches the target of an open dialog. <see cref="TargetGuard"/> has the rules.</summary>
public partial class ConfirmButton
{
    /// <summary>Not every page is live, so the dialog also reads its target by itself.</summary>
    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan MinReadInterval = TimeSpan.FromMilliseconds(250);

    private TargetGuard? _bound;
    private Throttle? _reading;
    private ITimer? _readTimer;
    private string? _readFailure;

    /// <summary>
    /// The object that the action depends on, from <see cref="Targets"/> or <see cref="Definitions"/>. A destructive
    /// dialog must have one. Show its facts with <see cref="Facts{T}"/>, and act on it in <see cref="OnSave"/>.
    /// </summary>
    [Parameter]
    public Definition? Target { get; set; }

    /// <summary>Receives the target's facts whenever they are recorded, for a request that is built from them.</summary>
    [Parameter]
    public EventCallback<DefinitionState> OnFacts { get; set; }

    private bool AwaitsFacts => _bound is { Recorded: null, IsGone: false } && _readFailure is null;

    private async Task BindAsync()
    {
        StopWatching();
        _readFailure = null;
        _bound = null;
        if (Target is null)
        {
            return;
        }

        var guard = new TargetGuard(Target);
        var reading = new Throttle(time, MinReadInterval, _ => ReadTargetAsync(guard));
        _bound = guard;
        _reading = reading;
        _readTimer = time.CreateTimer(_ => InvokeAsync(reading.AskAsync), null, ReadInterval, ReadInterval);
        if (guard.Recorded is { } recorded)
        {
            await OnFacts.InvokeAsync(recorded);
        }
        else
        {
            _ = reading.AskAsync();
        }
    }

    private void FollowTarget()
    {
        if (IsDestructive && Target is null)
        {
            throw new InvalidOperationException($"The destructive dialog '{Heading}' has no {nameof(Target)}.");
        }

        if (!_open || _bound is null || _working || _isDone)
        {
            return;
        }

        if (Target?.Name != _bound.Name)
        {
            // The button now belongs to another object, for example after its list has changed.
            ReportClosed();
            _ = CloseAsync();
        }
        else if (!_bound.IsFor(Target))
        {
            _ = BindAsync();
        }
        else if (_bound.Follow(Target))
        {
            _ = _reading?.AskAsync();
        }
    }

    private async Task ReadTargetAsync(TargetGuard guard)
    {
        if (!_open)
        {
            StopWatching();
            return;
        }

        if (_working || !guard.NeedsReads)
        {
            return;
        }

        var recorded = guard.Recorded;
        var before = (guard.Changed?.Identity, guard.IsGone, _readFailure);
        var failure = await Failures.OfAsync(guard.ReadAsync, Text);
        if (guard != _bound || _working || _isDone)
        {
            return;
        }

        // Recorded facts stay safe to confirm without a later read, because the request carries them.
        _readFailure = guard.Recorded is null ? failure : null;
        if (recorded is null && guard.Recorded is { } first)
        {
            await OnFacts.InvokeAsync(first);
        }

        if (recorded is null || !ReferenceEquals(recorded, guard.Recorded)
            || before != (guard.Changed?.Identity, guard.IsGone, _readFailure))
        {
            StateHasChanged();
        }
    }

    private async Task AcceptChangeAsync()
    {
        if (_bound is { Changed: not null } guard && !_working)
        {
            guard.Accept();
            _failure = null;
            await OnFacts.InvokeAsync(guard.Recorded);
        }
    }

    private void FollowTraffic(bool follows)
    {
        _bound?.SetFollowsTraffic(follows);
        _failure = null;
    }

    private void StopWatching()
    {
        _readTimer?.Dispose();
        _reading?.Dispose();
        _readTimer = null;
        _reading = null;
    }

    /// <summary>A dialog that vanishes with its object must not look like one that was confirmed.</summary>
    private void ReportClosed()
    {
        if (_open && IsDestructive && _bound is { } guard && !_working && !_isDone)
        {
            _bound = null;
            snackbar.Add(Text["Target.Closed", guard.Name], MudBlazor.Severity.Normal);
        }
    }
}
