using System.Diagnostics;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Clients;

/// <summary>One client on one node: carries its requests out and sends what comes of them.</summary>
internal sealed class ClientSession : IProposalSender
{
    private readonly RaftHost _host;
    private readonly ClientConnection _connection;
    private readonly FrameReader _requests;
    private readonly ClientOutput _output;
    private readonly Action _flush;
    private Exception? _failure;
    private volatile bool _ended;
    private Tap? _subscriber;
    private long _calledAt;
    private int _missedRollCalls;
    private int _format;

    public ClientSession(RaftHost host, ClientConnection connection, ClientLimits limits, TlsFiles? tls)
    {
        _host = host;
        _connection = connection;
        _requests = new FrameReader(connection.Stream, ClientProtocol.MaxRequestBytes, connection.Direct);
        _output = new ClientOutput(connection, limits, () => Status() with { CertificateEndsAt = tls?.Certificate.TargetCertificate.NotAfter });
        _flush = _output.Flush;
    }

    public long QueuedBytes => _output.QueuedBytes;

    public string Name => _connection.Name;

    /// <summary>Returns the names of the node's clients that are present.</summary>
    public required Func<IReadOnlyList<string>> ListPresent { get; init; }

    public bool IsPresent => TakesRollCalls && Volatile.Read(ref _missedRollCalls) <= ClientProtocol.MaxMissedRollCalls;

    private bool TakesRollCalls => Name.StartsWith(ClientProtocol.RollCallPrefix, StringComparison.Ordinal);

    /// <summary>
    /// Such a client would skip commands, and serve a wrong state. It gets no entries and makes no requests. It keeps
    /// its connection, so that it shows the reason instead of reconnecting in a loop.
    /// </summary>
    private bool IsOutdated => _host.Fill.Format > _format;

    /// <summary>Serves until the client goes, breaks the protocol or the connection is closed.</summary>
    /// <exception cref="FormatException">The client sent something that is no request.</exception>
    /// <exception cref="IOException">The connection broke, or the client does not take its answers.</exception>
    public void Run()
    {
        if (ReadRequest() is not { } hello)
        {
            return;
        }

        Greet(hello);
        var client = new ClientFormat(Name, (_connection.Remote as IPEndPoint)?.Address.ToString() ?? "", _format);
        var writing = new Thread(WriteAnswers) { Name = $"send {_connection.Name}", IsBackground = true };
        writing.Start();
        _host.StatusChanged += OnStatusChanged;
        _host.FormatLimits.Add(client);
        try
        {
            while (ReadRequest() is { } request)
            {
                Handle(request);
                if (!_requests.HasNext)
                {
                    _host.Work();
                }
            }
        }
        catch (Exception e) when (_failure is not null && e is IOException or ObjectDisposedException)
        {
            throw new IOException(_failure.Message, _failure);
        }
        finally
        {
            _host.FormatLimits.Remove(client);
            _host.StatusChanged -= OnStatusChanged;
            Unfollow();
            _ended = true;
            _output.Close();
            writing.Join();
        }
    }

    public void OnRefused(long number, ProposeStatus status) => Answer(new ClientReply.Refused(number, status));

    public void OnReadIndex(long number, LogIndex? index) => Answer(new ClientReply.ReadIndexAnswer(number, index));

    private void OnStatusChanged(NodeStatus status) => _output.Report();

    private NodeStatus Status()
    {
        var status = _host.DetailedStatus();
        if (!IsOutdated)
        {
            return status;
        }

        return status with
        {
            Failure = $"The log format is {_host.Fill.Format}, but this client supports only up to {_format}. Upgrade it.",
        };
    }

    // Many answers of one round leave together.
    private void Answer(ClientReply reply)
    {
        _output.Reply(reply);
        _host.AfterRound(_flush);
    }

    private ClientRequest? ReadRequest()
    {
        if (_requests.Read() is not { } frame)
        {
            return null;
        }

        _connection.Heard();
        return ClientRequestCodec.Read(frame);
    }

    private void WriteAnswers()
    {
        try
        {
            while (!_ended)
            {
                CallRoll();
                _output.Pump();
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // Ends the reading, too.
            _failure = e;
            _connection.Stream.Dispose();
        }
    }

    private void CallRoll()
    {
        if (!IsPresent || Stopwatch.GetElapsedTime(_calledAt) < ClientProtocol.RollCallInterval)
        {
            return;
        }

        _calledAt = Stopwatch.GetTimestamp();
        Interlocked.Increment(ref _missedRollCalls);
        _output.Reply(new ClientReply.RollCall(ListPresent()));
    }

    private void Greet(ClientRequest request)
    {
        if (request is not ClientRequest.Hello { Version: >= ClientProtocol.WithoutFormats and <= ClientProtocol.Version } greeting)
        {
            throw new FormatException(request is ClientRequest.Hello hello
                ? $"the client uses version {hello.Version} of the client protocol, and this node uses {ClientProtocol.Version}"
                : "the client did not begin with a hello");
        }

        _format = greeting.Format;
        _output.Version = greeting.Version;
        _output.Reply(new ClientReply.Welcome(greeting.Version));
        _output.Flush();
    }

    private void Handle(ClientRequest request)
    {
        switch (request)
        {
            case ClientRequest.Propose propose when IsOutdated:
                OnRefused(propose.Number, ProposeStatus.NotLeader);
                break;
            case ClientRequest.ReadIndex read when IsOutdated:
                OnReadIndex(read.Number, null);
                break;
            case ClientRequest.Propose propose:
                _host.Propose(new Proposal(propose.Term, propose.Command, propose.Number, this));
                break;
            case ClientRequest.ReadIndex read:
                _host.Read(new ReadRequest(read.Number, this));
                break;
            case ClientRequest.Follow follow:
                Follow(follow);
                break;
            case ClientRequest.Present:
                Volatile.Write(ref _missedRollCalls, 0);
                break;
            case ClientRequest.Unfollow:
                Unfollow();
                break;
            case ClientRequest.Transfer transfer:
                AnswerLater(transfer.Number, node => node.TransferLeadership(transfer.Target));
                break;
            case ClientRequest.Campaign campaign:
                AnswerLater(campaign.Number, node =>
                {
                    node.RequestElection();
                    return true;
                });
                break;
            default:
                throw new FormatException($"{request.GetType().Name} was received twice");
        }
    }

    private void Follow(ClientRequest.Follow follow)
    {
        if (follow.Epoch <= 0)
        {
            throw new FormatException($"epoch {follow.Epoch} is not positive");
        }

        Unfollow();
        _output.BeginEpoch(follow.Epoch);
        _subscriber = new Tap(this, follow.Epoch);
        _host.Subscribe(_subscriber, follow.After);
    }

    private void Unfollow()
    {
        if (_subscriber is { } subscriber)
        {
            _subscriber = null;
            _output.BeginEpoch(0);
            _host.Unsubscribe(subscriber);
        }
    }

    private void AnswerLater(long number, Func<RaftNode, bool> question) =>
        _host.AskAsync(question).ContinueWith(
            asked =>
            {
                _output.Reply(new ClientReply.Answer(number, asked.IsCompletedSuccessfully && asked.Result));
                _output.Flush();
            },
            TaskContinuationOptions.ExecuteSynchronously);

    /// <summary>One subscription. A later one is another object, so that late calls of this one do nothing.</summary>
    private sealed class Tap(ClientSession session, long epoch) : ILogSubscriber
    {
        public bool IsBehind { get; private set; }

        public void OnEntries(IReadOnlyList<Entry> entries)
        {
            if (session.IsOutdated)
            {
                return;
            }

            if (!session._output.Entries(epoch, entries))
            {
                IsBehind = true;
                session._host.Unsubscribe(this);
            }
        }

        public void OnState(FrozenState state)
        {
            if (!session.IsOutdated)
            {
                session._output.State(epoch, state);
            }
        }
    }
}
