using System.Net.Http.Headers;
using Quorate.Node.Replication;
using Quorate.Node.Storage;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>Puts a follower together: its copy on disk, and what brings it changes and chunks over HTTP.</summary>
internal static class Followers
{
    /// <param name="token">Shown to the gateway, if there is one.</param>
    public static HttpClient Client(Func<string?> token) =>
        new(new TokenHandler(token) { InnerHandler = Sockets() }) { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>For requests that have their own credentials.</summary>
    public static HttpClient Client() => new(Sockets()) { Timeout = Timeout.InfiniteTimeSpan };

    /// <exception cref="StartupException">The data directory cannot be used.</exception>
    public static FollowerWorker Create(string id, string directory, HttpClient http, Func<Uri> gateway, ILogger logger)
    {
        try
        {
            var store = ReplicaStore.Open(directory, logger);
            var blobs = new FollowerBlobs(id, directory, store, new HttpChunkSource(http, gateway), logger);
            return new FollowerWorker(id, store, new HttpSyncSource(http, gateway, id, () => blobs.Missing), logger, blobs);
        }
        catch (StorageException error)
        {
            throw new StartupException(error.Message);
        }
    }

    private static SocketsHttpHandler Sockets() => new()
    {
        ConnectCallback = Dialing.ConnectAsync,
        ConnectTimeout = TimeSpan.FromSeconds(2),
    };

    private sealed class TokenHandler(Func<string?> token) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.Headers.Authorization = token() is { } shown ? new AuthenticationHeaderValue("Bearer", shown) : null;
            return base.SendAsync(request, cancellationToken);
        }
    }
}
