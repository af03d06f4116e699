using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// The connections that a server has at the same time. Whoever reaches it can open any number of them, so a full house closes no door: the one that has
/// been without a request for longest gives way to the newest. An honest client opens another when it needs one.
/// </summary>
/// <remarks>A connection gets its place before the next is accepted: the server would accept a burst of them sooner than it serves any. As a start-up filter this sees each request first.</remarks>
internal sealed class BoundedConnections : IStartupFilter
{
    private readonly Lock _gate = new();
    private readonly HashSet<Place> _places = [];

    /// <summary>At least 1. WebSockets and other requests that go on count, and do not give way.</summary>
    public int Most { get; set; } = int.MaxValue;

    /// <summary>Becomes the server's transport. Each listener needs <see cref="Bound"/> then.</summary>
    public void AddTo(IServiceCollection services) => services.AddSingleton(this).AddSingleton<IStartupFilter>(this).RemoveAll<IConnectionListenerFactory>()
        .AddSingleton<IConnectionListenerFactory>(provider => new Transport(this, ActivatorUtilities.CreateInstance<SocketTransportFactory>(provider)));

    /// <summary>Frees the places of a listener's connections when they end. To be called before anything else is put on it.</summary>
    public void Bound(ListenOptions listen) => listen.Use(next => connection => ServeAsync(connection, next));

    /// <summary>The connection of this request gives way to no other any more.</summary>
    public static void Keep(HttpContext http) => http.Features.Get<Place>()!.Keep();

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        IRequestEnd[] others = [.. app.ApplicationServices.GetServices<IRequestEnd>()];
        app.Use(rest => http => AnswerAsync(http, rest, others));
        next(app);
    };

    private static async Task AnswerAsync(HttpContext http, RequestDelegate next, IRequestEnd[] others)
    {
        var place = (Place?)http.Features[typeof(Place)];
        place?.Begin();
        try
        {
            await next(http);
        }
        finally
        {
            place?.End();
            foreach (var other in others)
            {
                other.Ended(http);
            }
        }
    }

    private async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var place = connection.Features.Get<Place>()!;
        try
        {
            await next(connection);
        }
        finally
        {
            lock (_gate)
            {
                _places.Remove(place);
            }
        }
    }

    private bool Take(ConnectionContext connection)
    {
        var place = new Place(connection);
        connection.Features.Set(place);
        Place? silent = null;
        lock (_gate)
        {
            if (_places.Count >= Most)
            {
                silent = _places.Where(other => other.IsIdle).MinBy(other => other.SilentSince);
                if (silent is null)
                {
                    return false;
                }

                _places.Remove(silent);
            }

            _places.Add(place);
        }

        silent?.Connection.Abort();
        return true;
    }

    private sealed class Transport(BoundedConnections bound, SocketTransportFactory sockets) : IConnectionListenerFactory
    {
        public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken) => new Listener(bound, await sockets.BindAsync(endpoint, cancellationToken));
    }

    private sealed class Listener(BoundedConnections bound, IConnectionListener socket) : IConnectionListener
    {
        public EndPoint EndPoint => socket.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken)
        {
            while (await socket.AcceptAsync(cancellationToken) is { } connection)
            {
                if (bound.Take(connection))
                {
                    return connection;
                }

                connection.Abort();
                await connection.DisposeAsync();
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken) => socket.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => socket.DisposeAsync();
    }

    /// <summary>One connection. It may have several requests under way.</summary>
    private sealed class Place(ConnectionContext connection)
    {
        private int _requests;
        private volatile bool _isKept;
        private long _silentSince = Environment.TickCount64;

        public ConnectionContext Connection { get; } = connection;

        public bool IsIdle => !_isKept && Volatile.Read(ref _requests) == 0;

        public long SilentSince => Volatile.Read(ref _silentSince);

        public void Keep() => _isKept = true;

        public void Begin() => Interlocked.Increment(ref _requests);

        public void End()
        {
            Volatile.Write(ref _silentSince, Environment.TickCount64);
            Interlocked.Decrement(ref _requests);
        }
    }
}
