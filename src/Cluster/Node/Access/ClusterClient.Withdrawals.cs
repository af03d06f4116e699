using Quorate.Core.StateMachine.Grants;

namespace Quorate.Node.Access;

/// <summary>
/// Requests whose callers have gone. They are withdrawn by their numbers, which are known before anything else is: with one command at a time, for all
/// that have gathered meanwhile. It is sent until it is applied, whoever leads then.
/// </summary>
public sealed partial class ClusterClient
{
    /// <summary>Requests to withdraw that are remembered. The oldest give way: their wait limits and times to live end them.</summary>
    private const int MaxWithdrawals = 65_536;

    private readonly Queue<long> _toWithdraw = [];
    private PendingWrite? _withdrawal;

    /// <summary>
    /// Takes back what a request got, or still waits for. To be called when its caller has gone and no byte of the answer was sent: afterwards only a
    /// release or the time to live may end it.
    /// </summary>
    /// <param name="request">As answered by <see cref="RequestAsync"/>.</param>
    public void Withdraw(long request)
    {
        lock (_gate)
        {
            Withdrawn(request);
        }

        Flush();
    }

    private void Abandon(PendingWrite write)
    {
        lock (_gate)
        {
            TryTake(write.Number, out _);
            if (write.Ticket is { } ticket && _waiting.TryGetValue(ticket, out var wait) && wait.Remove(write) && wait.Count == 0)
            {
                _waiting.Remove(ticket);
            }

            GiveUp(write);
        }

        Flush();
    }

    /// <summary>Nobody will be told what a write got, if it was or will be applied.</summary>
    private void GiveUp(PendingWrite write)
    {
        if (write.MayHaveHappened && RequestWithdraw.IsFor(write.Command))
        {
            Withdrawn(write.Number);
        }
    }

    private void Withdrawn(long request)
    {
        if (_toWithdraw.Count == MaxWithdrawals)
        {
            _toWithdraw.Dequeue();
        }

        _toWithdraw.Enqueue(request);
        SendWithdrawals();
    }

    private void SendWithdrawals()
    {
        if (_withdrawal is not null || _toWithdraw.Count == 0)
        {
            return;
        }

        var requests = new List<RequestId>();
        while (requests.Count < RequestWithdraw.MaxRequests && _toWithdraw.TryDequeue(out var number))
        {
            requests.Add(new RequestId(_clientId, number));
        }

        Send(new RequestWithdraw(requests));
    }

    private void Send(RequestWithdraw withdraw)
    {
        _withdrawal = new PendingWrite(
            this, ++_lastNumber, withdraw, WriteOptions.None, Environment.TickCount64 + TimeoutMs);
        Add(_withdrawal);
        Send(_withdrawal);
    }
}
