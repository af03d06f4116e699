using Quorate.Gateway.Live;

namespace Quorate.Gateway.Kv;

/// <summary>Watches of keys with a prefix, served from the changes that are remembered for all of them.</summary>
internal sealed class KvWatches(ClusterClient cluster) : ITopicFamily, IStateFollower
{
    private readonly KvChangeLog _log = new();

    public string Prefix => Topics.KvWatch;

    public bool Accepts(string parameter) => true;

    public ITopic Open(string name, string parameter) => new KvWatchTopic(name, parameter, cluster, _log);

    public void Note(MirrorChange change) => _log.Note(change);
}
