using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Kv;

/// <summary>Watches of keys with a prefix, served from the changes that are remembered for all of them.</summary>
internal sealed class KvWatches(ClusterClient cluster) : ITopicFamily, IStateFollower
{
    private readonly KvChangeLog _log = new();
    private readonly PrefixWatchers _watchers = new(KvWatch.Quiet);

    public string Prefix => Topics.KvWatch;

    public bool Accepts(string parameter) => true;

    public ITopic Open(string name, string parameter) => new KvWatchTopic(name, parameter, cluster, _log) { Watchers = _watchers };

    public void Note(MirrorChange change)
    {
        _log.Note(change);
        _watchers.Note(change, change.Index.Value, item => (item as StateEvent.KvChanged)?.Key);
    }
}
