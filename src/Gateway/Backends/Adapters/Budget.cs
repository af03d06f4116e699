using System.Net.Sockets;
using System.Text.RegularExpressions;
using Confluent.Kafka;
using Grpc.Core;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters.Observed;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>What this gateway may ask of one system, for polling and all viewers together: 20 requests a second, each for 3 s.</summary>
/// <remarks>The first request of each kind also has the <see cref="ColdStartAllowance"/>.</remarks>
internal sealed partial class Budget(TimeProvider time, CancellationToken stop)
{
    public const string TimedOut = "The request timed out.";

    /// <summary>The beginning of the reason for a network failure.</summary>
    public const string Unreachable = "The server cannot be reached.";

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>How long a cancelled request may take to report its own result. It is then abandoned.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private readonly RequestRate _requests = new(time);
    private volatile ColdStartAllowance _allowance = new();
    private long _commands;
    private long _busyTicks;
    private long _responses;

    /// <summary>The clock of the system's polls, pauses, caches and timestamps. Deadlines use <see cref="RealTime"/>.</summary>
    public TimeProvider Time => time;

    public Deadlines Deadlines { get; init; } = new();

    /// <summary>Cancelled when the system is detached or the gateway stops.</summary>
    public CancellationToken Stopping => stop;

    public PollRequests Polls { get; } = new();

    /// <summary>The number of requests that have succeeded.</summary>
    public long Responses => Interlocked.Read(ref _responses);

    public long Commands => Interlocked.Read(ref _commands);

    /// <summary>How long the system has taken to answer, in all.</summary>
    public TimeSpan Busy => new(Interlocked.Read(ref _busyTicks));

    /// <summary>The next so many of a sorted list behind the one that was taken last, from its beginning again at the end.</summary>
    public static List<string> InTurn(IEnumerable<string> sorted, int most, ref string last)
    {
        var after = last;
        var turn = sorted.OrderBy(name => string.CompareOrdinal(name, after) <= 0).Take(most).ToList();
        last = turn.LastOrDefault("");
        return turn;
    }

    /// <param name="request">It names the request in a gap.</param>
    /// <param name="commands">How many travel in this request.</param>
    /// <param name="timeout">Replaces <see cref="Patience"/>. It holds even if <paramref name="ask"/> blocks or ignores its token.</param>
    /// <exception cref="SystemFailure">The system does not answer, or refuses.</exception>
    public async Task<T> AskAsync<T>(SystemRequest request, Func<CancellationToken, Task<T>> ask, int commands = 1, TimeSpan? timeout = null)
    {
        var what = request.Name;
        stop.ThrowIfCancellationRequested();
        await _requests.WaitAsync(stop);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var usual = timeout ?? Patience;
        DeadlineExtension.Current = _allowance.For(what) + (Deadlines.Of(Patience) - Patience);
        var extended = usual + DeadlineExtension.Current;
        limit.CancelAfter(extended);
        Interlocked.Add(ref _commands, commands);
        var began = RealTime.Clock.GetTimestamp();
        try
        {
            var cancel = limit.Token;
            var response = await Task.Run(() => ask(cancel), cancel).WaitAsync(extended + Grace, RealTime.Clock, stop);
            Interlocked.Increment(ref _responses);
            Polls.Note(request, failure: null);
            return response;
        }
        catch (Exception error) when (error is RedisException or RedisCommandException or KafkaException or RpcException or IOException or SocketException or TimeoutException or OperationCanceledException
            && !stop.IsCancellationRequested)
        {
            var gap = GapOf(what, error);
            Polls.Note(request, gap);
            throw new SystemFailure(gap);
        }
        finally
        {
            var elapsed = RealTime.Clock.GetElapsedTime(began);
            Interlocked.Add(ref _busyTicks, elapsed.Ticks);
            _allowance.Charge(what, elapsed - usual);
        }
    }

    /// <summary>For a request whose number of commands depends on the replies.</summary>
    public void CountCommand() => Interlocked.Increment(ref _commands);

    public void RenewAllowance() => _allowance = new();

    /// <param name="why">The text of the server or of its client library.</param>
    public static SystemGap GapOf(string what, string why, string kind = FailureKinds.Rejected) =>
        new(what, why.Length > 300 ? why[..300] + "…" : why, Denial().IsMatch(why)) { Kind = kind };

    public static SystemGap GapOf(string what, Exception error) => GapOf(what, ReasonOf(error), KindOf(error));

    public static SystemGap TimeoutOf(string what) => GapOf(what, TimedOut, FailureKinds.TimedOut);

    /// <param name="reason">Null if no response has arrived.</param>
    public static SystemGap GapOrTimeout(string what, string? reason) => reason is null ? TimeoutOf(what) : GapOf(what, reason);

    private static string KindOf(Exception error) => error switch
    {
        TimeoutException or OperationCanceledException => FailureKinds.TimedOut,
        KafkaException { Error.Code: ErrorCode.Local_TimedOut or ErrorCode.RequestTimedOut } => FailureKinds.TimedOut,
        RpcException { StatusCode: StatusCode.DeadlineExceeded } => FailureKinds.TimedOut,
        RedisConnectionException { FailureType: ConnectionFailureType.AuthenticationFailure or ConnectionFailureType.Loading } =>
            FailureKinds.Rejected,
        RedisConnectionException or ObjectDisposedException or ServerUnreachableException or SocketException =>
            FailureKinds.Unreachable,
        KafkaException { Error.Code: ErrorCode.Local_Transport or ErrorCode.Local_AllBrokersDown or ErrorCode.Local_Resolve } =>
            FailureKinds.Unreachable,
        RpcException { StatusCode: StatusCode.Unavailable } => FailureKinds.Unreachable,
        RedisServerException or KafkaException or RpcException => FailureKinds.Rejected,
        _ => FailureKinds.Other,
    };

    private static string ReasonOf(Exception error) => error switch
    {
        TimeoutException or OperationCanceledException => TimedOut,

        // The messages of the Redis client are advice about its own options.
        RedisConnectionException { FailureType: ConnectionFailureType.AuthenticationFailure } => "Authentication failed.",
        RedisConnectionException { FailureType: ConnectionFailureType.Loading } => "LOADING The server is loading its data set.",
        RedisConnectionException or ObjectDisposedException => $"{Unreachable} The connection failed.",
        RedisServerException => error.Message.Split(" script: ")[0],
        KafkaException kafka => KafkaConnection.CauseOf(kafka).Reason,
        RpcException { Status: var status } => status.DebugException?.GetBaseException().Message ?? status.Detail,
        _ => error.Message,
    };

    /// <summary>Within a script, Redis reports a missing permission as a generic error.</summary>
    [GeneratedRegex(
        "NOPERM|NOAUTH|WRONGPASS|ACL failure|user executing the script|authenticat|authoriz|permission denied|user name is empty", RegexOptions.IgnoreCase)]
    private static partial Regex Denial();
}
