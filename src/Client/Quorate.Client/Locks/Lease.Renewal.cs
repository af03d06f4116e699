namespace Quorate.Client;

/// <summary>Keeping it alive.</summary>
public abstract partial class Lease
{
    /// <summary>A renewal is due after this part of the TTL, so that two may fail before it is lost.</summary>
    private const int RenewalsPerTtl = 3;

    /// <summary>Renewals that get no answer are this part of the TTL apart.</summary>
    private const int RetriesPerTtl = 15;

    private TimeSpan RenewalPause => _timing.Ttl / RenewalsPerTtl;

    /// <summary>Timers stop while the machine sleeps, so the timer reads the clock twice a second.</summary>
    private TimeSpan NextCheck => TimeSpan.FromTicks(Math.Min(Remaining.Ticks, TimeSpan.TicksPerSecond / 2));

    /// <summary>
    /// Begins to renew. Waiting in the queue counts against the deadline, because nobody here knows when the wait ended; where it
    /// used up much, the first renewal comes before the lease is given out.
    /// </summary>
    /// <exception cref="LockLostException">Its time has run out already.</exception>
    protected internal async Task StartAsync(CancellationToken cancellation)
    {
        if (_clock.GetElapsedTime(_clock.GetTimestamp(), _deadline) < _timing.Ttl / 2)
        {
            var sentAt = _clock.GetTimestamp();
            switch (await RenewAsync(cancellation))
            {
                case Renewal.Renewed:
                    _deadline = DeadlineFrom(sentAt);
                    break;
                case Renewal.Refused:
                    throw Refused();
            }
        }

        ThrowIfLost();
        lock (_gate)
        {
            // The callback reads the field under this lock, and may run before CreateTimer returns.
            _timer = _clock.CreateTimer(_ => Watch(), null, NextCheck, Timeout.InfiniteTimeSpan);
        }

        _outerLosses = [.. Enclosing.Select(each => each.LostToken.Register(Watch))];
        _renewing = Task.Run(KeepAsync, CancellationToken.None);
    }

    /// <summary>Pauses count from when a request was sent, as the deadline does. A first attempt is short, which leaves time for another gateway.</summary>
    private async Task KeepAsync()
    {
        try
        {
            while (true)
            {
                await PauseAsync(RenewalPause - (_timing.Ttl - _timing.Margin - Remaining));
                for (var (limit, sentAt) = (RenewalPause / 2, _clock.GetTimestamp()); !await TryRenewAsync(limit); (limit, sentAt) = (RenewalPause, _clock.GetTimestamp()))
                {
                    await PauseAsync((_timing.Ttl / RetriesPerTtl) - _clock.GetElapsedTime(sentAt));
                }
            }
        }
        catch (OperationCanceledException) when (_ended.IsCancellationRequested)
        {
            // It is lost, or given back.
            if (ReportsLoss && _lost.IsCancellationRequested)
            {
                Errors.Report(Loss());
            }
        }

        Task PauseAsync(TimeSpan pause) => Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, _clock, _ended.Token);
    }

    /// <returns>False when nobody answered; then it is tried again soon.</returns>
    private async Task<bool> TryRenewAsync(TimeSpan limit)
    {
        var sentAt = _clock.GetTimestamp();
        using var patience = new CancellationTokenSource(limit, _clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, _ended.Token);
        try
        {
            switch (await RenewAsync(either.Token))
            {
                case Renewal.Renewed:
                    Extend(DeadlineFrom(sentAt));
                    return true;
                case Renewal.Refused:
                    lock (_gate)
                    {
                        Lose();
                    }

                    return true;
                default:
                    return false;
            }
        }
        catch (Exception error)
        {
            _ended.Token.ThrowIfCancellationRequested();
            Errors.Report(
                patience.IsCancellationRequested ? new TimeoutException("The renewal got no response in time.", error) : error);
            return false;
        }
    }

    /// <summary>A renewal whose answer comes after the deadline changes nothing: it counts as lost by then.</summary>
    private void Extend(long deadline)
    {
        lock (_gate)
        {
            if (IsHeld)
            {
                _deadline = Math.Max(_deadline, deadline);
                _timer!.Change(NextCheck, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>The timer was due; it may be early by the clock that counts.</summary>
    private void Watch()
    {
        lock (_gate)
        {
            if (IsHeld)
            {
                _timer?.Change(NextCheck, Timeout.InfiniteTimeSpan);
            }
        }
    }
}
