using Quorate.Node.Commands;
using Quorate.Node.Diagnostics;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;
using Quorate.Node.Transport;

namespace Quorate.Node;

/// <summary>
/// From an empty data directory into a cluster. Nothing is promised to anybody until <see cref="Arrival"/> has decided; each other node is asked
/// by a thread of its own, so that one that does not answer delays nobody.
/// </summary>
public sealed partial class QuorateNode
{
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan AskAgainLate = TimeSpan.FromMilliseconds(500);

    private readonly Lock _identityGate = new();
    private bool _ownsDirectory;
    private readonly SortedSet<string> _emptyVoters = new(StringComparer.Ordinal);

    // Null when the node has arrived, or is stopped. Locked while it is asked or told something.
    private volatile Arrival? _arrival;
    private readonly HashSet<NodeId> _asked = [];
    private readonly FaultNews _refusals = new();
    private string? _waitsFor;

    /// <summary>Only with the gate held.</summary>
    private void Arrive()
    {
        var arrival = new Arrival(Id.Value, _identity.Incarnation, _options.Founders, _identity.Founding);
        _arrival = arrival;
        _waitsFor = null;
        TakeSteps(arrival);
        if (_arrival is null)
        {
            return;
        }

        _asked.Clear();
        AskPeers(arrival);
    }

    /// <summary>Only with the gate held.</summary>
    private void AskPeers(Arrival arrival)
    {
        foreach (var name in _peers.All().Keys.Where(name => name != Id && _asked.Add(name)))
        {
            new Thread(() => Ask(arrival, name)) { Name = $"arrive {Id}>{name}", IsBackground = true }.Start();
        }
    }

    private void Ask(Arrival arrival, NodeId name)
    {
        for (var pause = AskAgain; _arrival == arrival; pause = pause * 1.2 < AskAgainLate ? pause * 1.2 : AskAgainLate)
        {
            var answered = false;
            foreach (var address in _peers.All().GetValueOrDefault(name) ?? [])
            {
                if (AskAt(arrival, name, address) is { } answer)
                {
                    lock (arrival)
                    {
                        arrival.Hear(answer);
                    }

                    answered = true;
                    break;
                }
            }

            if (!answered)
            {
                lock (arrival)
                {
                    arrival.Lose(name.Value);
                }
            }

            // Whoever stops the node has the gate and waits for the threads of others, never for this one.
            if (_gate.TryEnter(AskAgainLate))
            {
                try
                {
                    if (_arrival == arrival)
                    {
                        TakeSteps(arrival);
                    }
                }
                catch (Exception e)
                {
                    // The top of a thread: a node that cannot use its disk takes no part.
                    _arrival = null;
                    NodeLog.Failed(_logger, Id.Value, e is StorageException ? e.Message : e.ToString());
                    Failed?.Invoke(e.Message);
                }
                finally
                {
                    _gate.Exit();
                }
            }

            Thread.Sleep(pause);
        }
    }

    private Introduction? AskAt(Arrival arrival, NodeId name, EndPoint address)
    {
        Introduction own;
        lock (arrival)
        {
            own = arrival.Introduction;
        }

        try
        {
            return Introductions.Ask(_options.ToTransportOptions(), name, address, own);
        }
        catch (HandshakeException e) when (e.Refusal is not HandshakeRefusal.Unavailable)
        {
            // Waiting does not help, as with another secret.
            if (_refusals.IsNews(e.Message))
            {
                TransportLog.LinkDown(_logger, Id, name, Addresses.Show(address), e.Message);
            }

            return null;
        }
        catch (Exception e) when (e is IOException or System.Net.Sockets.SocketException or FormatException or System.Security.Authentication.AuthenticationException)
        {
            return null;
        }
    }

    /// <summary>Only with the gate held.</summary>
    private void TakeSteps(Arrival arrival)
    {
        while (true)
        {
            ArrivalStep step;
            lock (arrival)
            {
                step = arrival.Next();
            }

            switch (step)
            {
                case ArrivalStep.Agree agree:
                    Remember(identity => identity with { Founders = agree.Founding.Founders });
                    lock (arrival)
                    {
                        arrival.Stored(agree.Founding);
                    }

                    continue;
                case ArrivalStep.Found found:
                    _identity = _identity with { IsFounder = true, Founders = found.Founding.Founders, Cluster = found.Founding.Cluster.Value };
                    break;
                case ArrivalStep.Join join:
                    _identity = _identity with { IsFounder = false, Founders = null, Cluster = join.Cluster.IsNone ? null : join.Cluster.Value };
                    NodeLog.Joins(_logger, Id.Value, _identity.Member.Value);
                    break;
                case ArrivalStep.Wait wait:
                    if (wait.Reason is { } reason && reason != _waitsFor)
                    {
                        _waitsFor = reason;
                        NodeLog.WaitsToArrive(_logger, Id.Value, reason);
                    }

                    return;
            }

            Enter();
            _arrival = null;
            return;
        }
    }

    /// <summary>Another node does not know yet where it belongs. Called by the transport.</summary>
    private Introduction OnIntroduced(Introduction other)
    {
        if (_arrival is { } arrival)
        {
            lock (arrival)
            {
                arrival.Hear(other);
                return arrival.Introduction;
            }
        }

        var identity = _identity;
        var voters = _host?.Membership.Voters.Select(voter => voter.Name.Value).ToList() ?? [];
        WarnOfLostMajority(other, voters);
        return new Introduction(
            Id.Value, identity.Incarnation, _host is null ? ArrivalStage.Empty : ArrivalStage.Member, [.. _options.Founders.Order(StringComparer.Ordinal)],
            identity.Founding, identity.ClusterId, voters, HasLeader: _host is { Status.Leader.IsNone: false });
    }

    private void WarnOfLostMajority(Introduction other, List<string> voters)
    {
        lock (_emptyVoters)
        {
            if (_host is { Status.Leader.IsNone: false })
            {
                _emptyVoters.Clear();
                return;
            }

            // A founder that has not entered yet has lost nothing.
            var isFounding = _identity.Founding?.Founders.Contains(new Founder(other.Name, other.Incarnation)) == true;
            if (voters.Contains(other.Name) && other.Stage != ArrivalStage.Member && !isFounding && _emptyVoters.Add(other.Name) && _emptyVoters.Count == (voters.Count / 2) + 1)
            {
                NodeLog.MajorityLost(_logger, Id.Value, string.Join(", ", _emptyVoters), voters.Count);
            }
        }
    }

    private void OwnDirectory(bool owns)
    {
        lock (_identityGate)
        {
            _ownsDirectory = owns;
        }
    }

    /// <summary>Does nothing once the node is stopped: the directory may be somebody else's by then.</summary>
    private void Remember(Func<DirectoryIdentity, DirectoryIdentity> change)
    {
        lock (_identityGate)
        {
            if (!_ownsDirectory)
            {
                return;
            }

            var identity = change(_identity);
            identity.Save(_options.DataDirectory);
            _identity = identity;
        }
    }
}
