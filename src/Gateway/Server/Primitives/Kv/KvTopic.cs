using Quorate.Core.StateMachine.Kv;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Kv;

/// <summary>Keys with what they hold in the end; <see cref="KvWatchTopic"/> has every change.</summary>
internal sealed class KvTopic(ClusterClient cluster) : KeyedTopic<KvItem, KeyView>(Topics.Kv, cluster)
{
    protected override string? KeyOf(StateEvent change) => (change as StateEvent.KvChanged)?.Key;

    protected override IEnumerable<KvItem> All(ClusterState state, string prefix) => state.Kv.Range(prefix);

    protected override KvItem? Find(ClusterState state, string key) => state.Kv.Get(key);

    protected override KeyView ViewOf(KvItem item, ClusterState state) => KvViews.Of(item, preview: true, state.Calendar);

    protected override object Payload(IReadOnlyList<KeyView> items, IReadOnlyList<string> gone, long? total, ClusterState state) => new KvPayload(items, gone, total ?? state.Kv.Count);
}
