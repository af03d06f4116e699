namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Receives each region's client as early as possible. A client replays the log as soon as it connects, which is before hosted
/// services are created.
/// </summary>
internal interface IMirrorObserver
{
    void Observe(string region, ClusterClient cluster);
}
