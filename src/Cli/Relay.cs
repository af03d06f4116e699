using System.Diagnostics;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>
/// Carries the statements of a link in both directions. It stores nothing and needs no trust: each round compares the two ends, and the receiving cluster
/// verifies every statement. While nothing waits, a round only reads the gateways' replicas.
/// </summary>
internal sealed class Relay(Call call, string link, QuorateClient peerClient)
{
    private const string PeerToken = "QUORATE_PEER_TOKEN";
    private const int MaxBackoffSeconds = 30;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ErrorPause = TimeSpan.FromSeconds(1);

    private static readonly Option<bool> Once = Flag<bool>("--once", "Exit when nothing is left to carry, or when the relay cannot continue.");
    private static readonly Option<string> Peer = new("--peer")
    {
        Description = $"The other cluster: a context, or comma-separated gateway URLs that are used with the token in {PeerToken}.", Required = true,
    };

    private readonly End _own = new("This cluster", call.Client);
    private readonly End _peer = new("The peer", peerClient);
    private bool _hasWorked;
    private string? _status;

    public static Command Create() =>
        new Command("relay", "Byzantine mode: carries a link's messages, credit and acknowledgements between two clusters.") { LinkCommands.Name, Peer, Once }
            .Runs(call =>
            {
                var peer = call.Get(Peer)!;
                var context = peer.Contains("://", StringComparison.Ordinal) ? new Context(peer) : Contexts.Load().Choose(peer);
                return new Relay(call, call.Get(LinkCommands.Name), context.Connect(PeerToken)).RunAsync(call.Get(Once));
            });

    /// <summary>Whether <paramref name="from"/> has packets or acknowledgements that <paramref name="to"/> lacks.</summary>
    private static bool HasNews(ClusterLinkView from, ClusterLinkView to) =>
        (from.Backlog > 0 && !IsHalted(from)) || from.Sent > Math.Max(from.Settled, to.Received) || from.Received > to.Settled;

    /// <summary>Such an end accepts no statement and takes no new message.</summary>
    private static bool IsHalted(ClusterLinkView end) => end.State is ClusterLinkStates.Frozen or ClusterLinkStates.Expired;

    private async Task RunAsync(bool once)
    {
        // The directions take turns, so that neither traffic nor errors in one of them block the other.
        for (var (first, second) = (_own, _peer); ; (first, second) = (second, first))
        {
            try
            {
                await ReadAsync();
                if (_own.View.State == ClusterLinkStates.Closed && _peer.View.State == ClusterLinkStates.Closed)
                {
                    Report($"The link '{link}' is closed in both clusters, and nothing is pending.");
                    return;
                }

                if (await CarryAsync(first, second) || await CarryAsync(second, first))
                {
                    continue;
                }

                _hasWorked = true;
                var problem = ProblemOf(_own) ?? ProblemOf(_peer);
                if (once)
                {
                    if (problem is null && !HasNews(_own.View, _peer.View) && !HasNews(_peer.View, _own.View))
                    {
                        return;
                    }

                    throw new ExitException(Exit.Conflict, problem ?? $"The link '{link}' makes no progress.");
                }

                Report(problem ?? $"Relaying the link '{link}' between '{_peer.View.PeerName}' and '{_own.View.PeerName}'.");
                await Task.Delay(Interval, call.Stop);
            }
            catch (ExitException error) when (!once && (_hasWorked || error.Code == Exit.Unavailable))
            {
                // At the start, any other error is most likely a wrong argument or token.
                Report($"{error.Message.TrimEnd('.')}. The relay keeps trying.");
                await Task.Delay(ErrorPause, call.Stop);
            }
        }
    }

    private async Task ReadAsync()
    {
        var here = _own.View = await SendAsync(_own, client => client.GetClusterLinkAsync(link, local: true, call.Stop));
        var there = _peer.View = await SendAsync(_peer, client => client.GetClusterLinkAsync(link, local: true, call.Stop));
        if ((here.Peer, there.Peer) != (there.Cluster, here.Cluster))
        {
            throw new ExitException(Exit.Usage, $"The gateways are not the two ends of the link '{link}'. "
                + $"This cluster is {here.Cluster} and links to {here.Peer}. The peer is {there.Cluster} and links to {there.Peer}.");
        }
    }

    /// <returns>Whether a statement was attempted, which makes both views outdated.</returns>
    private async Task<bool> CarryAsync(End sender, End receiver)
    {
        var (from, to) = (sender.View, receiver.View);
        if (IsHalted(to) || !(HasNews(from, to) || to.NeedsProof))
        {
            receiver.ResetBackoff();
            return false;
        }

        if (!receiver.BeginAttempt(from))
        {
            return receiver.Failure is null ? false : throw receiver.Failure;
        }

        try
        {
            var statement = await SendAsync(sender, client => client.CreateClusterLinkStatementAsync(link, to.PeerHeight, call.Stop));
            var done = await SendAsync(receiver, client => client.SubmitClusterLinkStatementAsync(link, statement, call.Stop));
            (receiver.Failure, _hasWorked) = (null, true);
            if (done is not { Delivered: 0, Rejected: 0, Acknowledged: 0, Returned: 0 })
            {
                var direction = receiver == _peer ? "to_peer" : "from_peer";
                call.PrintRow(
                    new { link, direction, done.Delivered, done.Rejected, done.Acknowledged, done.Returned },
                    direction,
                    $"delivered {done.Delivered}, rejected {done.Rejected}, acknowledged {done.Acknowledged}, returned {done.Returned}");
            }
        }
        catch (ExitException error)
        {
            // Another relay may have overtaken this one. The error is reported only if the next round finds the same work.
            receiver.Failure = error;
        }

        return true;
    }

    private string? ProblemOf(End end) => end.View switch
    {
        { Conflict: { } conflict } => $"is frozen: the other cluster signed two headers at height {conflict.Height}. A motion must resume or close it",
        { State: ClusterLinkStates.Expired } => "has expired: no proof arrived within the trust period. A motion must resume it",
        { BlockedBy: { } reason } => $"is blocked: {reason}",
        _ => null,
    } is { } problem ? $"{end.Label}: The link '{link}' {problem}." : null;

    private void Report(string status)
    {
        if (status != _status)
        {
            Call.Complain(_status = status);
        }
    }

    /// <summary>Names the cluster in every error.</summary>
    private async Task<T> SendAsync<T>(End end, Func<QuorateClient, Task<T>> request)
    {
        try
        {
            return await request(end.Client);
        }
        catch (Exception error) when (Outages.IsTransient(error) || error is QuorateException or JsonException)
        {
            call.Stop.ThrowIfCancellationRequested();
            var hint = end == _peer && error is QuorateException { Problem.Status: 401 } ? $" The token comes from its context or from {PeerToken}." : "";
            var code = Outages.IsTransient(error) ? Exit.Unavailable : ExitException.CodeOf(error) ?? Exit.Failed;
            throw new ExitException(code, $"{end.Label}: {error.Message}{hint}");
        }
    }

    /// <summary>One cluster, and the attempts to submit statements to it.</summary>
    private sealed class End(string label, QuorateClient client)
    {
        private (object? Work, ClusterLinkView? View, long At, TimeSpan Backoff) _last;

        public string Label => label;

        public QuorateClient Client => client;

        public ClusterLinkView View { get; set; } = null!;

        public ExitException? Failure { get; set; }

        public void ResetBackoff() => _last = default;

        /// <summary>Every attempt writes to both clusters, so attempts at the same work back off exponentially.</summary>
        public bool BeginAttempt(ClusterLinkView from)
        {
            object work = (from.Backlog > 0, from.Sent, from.Received, View.Received, View.Settled, View.NeedsProof);

            // A long series of member changes arrives in several proofs, which raise only the height.
            var isRepeated = work.Equals(_last.Work) && (View.VerifiedAt != _last.View!.VerifiedAt || View.PeerHeight == _last.View.PeerHeight);
            if (isRepeated && Stopwatch.GetElapsedTime(_last.At) < _last.Backoff)
            {
                return false;
            }

            var backoff = isRepeated ? RetryDelay.Next(_last.Backoff, TimeSpan.FromSeconds(MaxBackoffSeconds)) : TimeSpan.FromSeconds(1);
            _last = (work, View, Stopwatch.GetTimestamp(), backoff);
            return true;
        }
    }
}
