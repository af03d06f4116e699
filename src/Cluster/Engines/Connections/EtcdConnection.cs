using System.Collections.Concurrent;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Quorate.Contracts;
using Quorate.Logs.Connections;

namespace Quorate.Engines.Connections;

/// <summary>Asks one member of an etcd, and the next once that has failed. Signs in where the connection string has a user, and again when the token has ended.</summary>
public sealed class EtcdConnection(ConnectionString address) : IDisposable
{
    private const int MaxRenewals = 3;

    private readonly ConcurrentDictionary<string, GrpcChannel> _channels = new();
    private readonly SemaphoreSlim _authenticating = new(1);

    // Empty while etcd has authentication turned off.
    private string? _token;
    private int _current;

    public string Host => address.Hosts[_current];

    /// <summary>Returns the time that the caller has added to the deadline of the current request.</summary>
    internal Func<TimeSpan> Extension { get; init; } = () => TimeSpan.Zero;

    /// <summary>All keys that begin with a text, which is not empty.</summary>
    public static RangeRequest Prefix(string prefix)
    {
        var key = ByteString.CopyFromUtf8(prefix);
        return new RangeRequest { Key = key, RangeEnd = ByteString.CopyFrom([.. key.Span[..^1], (byte)(key[^1] + 1)]) };
    }

    public Uri UrlOf(string host) => new($"{(address.UsesTls ? "https" : "http")}://{host}");

    public SocketsHttpHandler CreateHandler() => new()
    {
        SslOptions = address.Tls(),
        UseProxy = false,

        // With a callback, gRPC no longer tracks the state of the connection itself.
        ConnectCallback = address.Hosts.Any(host => Dialer.IsLocalhost(UrlOf(host).Host)) ? Dialer.ConnectAsync : null,

        // The other half of the extension remains for the next member.
        ConnectTimeout = TimeSpan.FromSeconds(3) + (Extension() / 2),

        // Without pings, a dead connection is reused until TCP gives up. etcd rejects pings on idle connections, or more than one
        // in 5 s.
        KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
        KeepAlivePingDelay = TimeSpan.FromSeconds(10),
        KeepAlivePingTimeout = TimeSpan.FromSeconds(10),
    };

    public GrpcChannel Channel(string host) => _channels.GetOrAdd(host, _ => GrpcChannel.ForAddress(UrlOf(host), new GrpcChannelOptions
    {
        HttpHandler = CreateHandler(),
        DisposeHttpClient = true,
        MaxReceiveMessageSize = null,
        InitialReconnectBackoff = TimeSpan.FromMilliseconds(200),
        MaxReconnectBackoff = TimeSpan.FromSeconds(1),
        ThrowOperationCanceledOnCancellation = true,
    }));

    /// <exception cref="RpcException">etcd does not answer, or refuses the password.</exception>
    public async ValueTask<CallOptions> OptionsAsync(CancellationToken cancel) => OptionsOf(await TokenAsync(cancel), cancel);

    /// <summary>Makes a call that does no harm when it is made twice.</summary>
    /// <param name="member">As <c>host:port</c>; null: any.</param>
    /// <exception cref="RpcException">etcd does not answer, or refuses.</exception>
    public async Task<T> AskAsync<T>(Func<GrpcChannel, CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancel, string? member = null)
    {
        var attempt = 1;
        var renewals = 0;
        while (true)
        {
            var asked = _current;
            string? token = null;
            try
            {
                token = await TokenAsync(cancel);
                using var answer = call(Channel(member ?? address.Hosts[asked]), OptionsOf(token, cancel));
                return await answer;
            }
            catch (RpcException error) when (token is not null && renewals < MaxRenewals && RejectsToken(error))
            {
                // A concurrent call may already have replaced the token.
                Interlocked.CompareExchange(ref _token, null, token);
                renewals++;
            }
            catch (Exception error) when (member is null && CanTryAnotherMember(error))
            {
                Interlocked.CompareExchange(ref _current, (asked + 1) % address.Hosts.Count, asked);
                if (attempt >= address.Hosts.Count || cancel.IsCancellationRequested)
                {
                    throw;
                }

                attempt++;
            }
        }
    }

    /// <exception cref="RpcException">etcd does not answer, or refuses.</exception>
    public Task<RangeResponse> RangeAsync(RangeRequest range, CancellationToken cancel) => AskAsync((etcd, call) => new KV.KVClient(etcd).RangeAsync(range, call), cancel);

    /// <summary>The members, each with what it says of itself within a second; null where it says nothing.</summary>
    /// <exception cref="RpcException">etcd does not answer, or refuses.</exception>
    public async Task<EtcdMember[]> MembersAsync(CancellationToken cancel)
    {
        var members = (await AskAsync((etcd, call) => new Cluster.ClusterClient(etcd).MemberListAsync(new(), call), cancel)).Members;

        // What members advertise may not be reachable from here, while the configured addresses are.
        var statuses = await Task.WhenAll(members.Select(HostOf).Union(address.Hosts).Where(host => host.Length > 0).Select(host => StatusAsync(host, cancel)));
        return
        [
            .. from member in members.OrderBy(member => member.Name, StringComparer.Ordinal)
               let found = Array.Find(statuses, each => each.Id == member.ID)
               select new EtcdMember(member, HostOf(member), found.Status, IsStatusDenied: found is { Id: not null, Status: null }),
        ];

        static string HostOf(Member member) => member.ClientURLs.Select(url => new Uri(url).Authority).FirstOrDefault("");
    }

    public void Dispose()
    {
        foreach (var channel in _channels.Values)
        {
            channel.Dispose();
        }
    }

    /// <summary>A learner rejects requests with Unavailable before etcd 3.6, and with FailedPrecondition since.</summary>
    private static bool CanTryAnotherMember(Exception error) =>
        error is OperationCanceledException or RpcException { StatusCode: StatusCode.Unavailable or StatusCode.Internal }
        || (error is RpcException { StatusCode: StatusCode.FailedPrecondition } rejection && rejection.Status.Detail.Contains("not supported for learner"));

    /// <summary>etcd reports a missing token, and one from before a change of users or roles, as an invalid argument.</summary>
    private static bool RejectsToken(RpcException error) => error.StatusCode == StatusCode.Unauthenticated
        || error.Status.Detail.Contains("user name is empty") || error.Status.Detail.Contains("revision of auth store is old");

    private static CallOptions OptionsOf(string? token, CancellationToken cancel) =>
        string.IsNullOrEmpty(token) ? new(cancellationToken: cancel) : new([new("token", token)], cancellationToken: cancel);

    /// <returns>Null without a user.</returns>
    private async ValueTask<string?> TokenAsync(CancellationToken cancel)
    {
        var token = Volatile.Read(ref _token);
        if (token is not null || address.User is null)
        {
            return token;
        }

        // etcd hashes the password for each authentication, so concurrent calls share one.
        await _authenticating.WaitAsync(cancel);
        try
        {
            return _token ??= await AuthenticateAsync(cancel);
        }
        finally
        {
            _authenticating.Release();
        }
    }

    /// <returns>The token, or an empty string if authentication is not enabled. Once it is, the next request fails and authenticates again.</returns>
    private async Task<string> AuthenticateAsync(CancellationToken cancel)
    {
        try
        {
            var credentials = new AuthenticateRequest { Name = address.User, Password = address.Password };
            return (await new Auth.AuthClient(Channel(Host)).AuthenticateAsync(credentials, cancellationToken: cancel)).Token;
        }
        catch (RpcException error) when (error.Status.Detail.Contains("authentication is not enabled"))
        {
            return "";
        }
    }

    /// <returns>The id of the member at this address, or null if it does not respond; and its status, unless it denies the request.</returns>
    private async Task<(ulong? Id, StatusResponse? Status)> StatusAsync(string host, CancellationToken cancel)
    {
        // An advertised address is often unreachable from here, so only a configured one gets the extension.
        var timeout = TimeSpan.FromSeconds(1);
        if (address.Hosts.Contains(host))
        {
            timeout += Extension();
        }

        try
        {
            try
            {
                var status = await AskAsync((etcd, call) => new Maintenance.MaintenanceClient(etcd).StatusAsync(new(), Brief(call)), cancel, host);
                return (status.Header.MemberId, status);
            }
            catch (RpcException error) when (error.StatusCode == StatusCode.PermissionDenied || error.Status.Detail.Contains("user name is empty"))
            {
                return ((await AskAsync((etcd, call) => new Cluster.ClusterClient(etcd).MemberListAsync(new(), Brief(call)), cancel, host))
                    .Header.MemberId, null);
            }
        }
        catch (Exception error) when (error is RpcException or OperationCanceledException)
        {
            return default;
        }

        CallOptions Brief(CallOptions call) => call.WithDeadline(DateTime.UtcNow + timeout);
    }
}
