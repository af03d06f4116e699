using Quorate.Node.Diagnostics;

namespace Quorate.Node.Transport;

/// <summary>
/// Logs when certificates or secrets lie in their files and cannot be used. Nothing else would tell: what was read before stays in use, and a cluster at rest makes no new connections.
/// </summary>
public sealed class RenewalWatch : IDisposable
{
    /// <summary>A problem has to last from one look to the next: every renewal is half done for a moment.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly FaultNews _news = new();
    private readonly Timer _timer;
    private string[] _before = [];

    /// <param name="problems">Says what <see cref="TlsFiles.Problem"/> and <see cref="ClusterSecret.Problem"/> say now.</param>
    public RenewalWatch(Func<IEnumerable<string?>> problems, ILogger logger) => _timer = new(_ => Look([.. problems().OfType<string>()], logger), null, Interval, Interval);

    public void Dispose() => _timer.Dispose();

    private void Look(string[] now, ILogger logger)
    {
        foreach (var problem in now.Intersect(Interlocked.Exchange(ref _before, now)).Where(_news.IsNews))
        {
            TransportLog.FilesNotUsed(logger, problem);
        }
    }
}
