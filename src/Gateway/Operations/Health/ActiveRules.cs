using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Health;

/// <summary>The rules that apply now. During a replay the mirror has past versions of them, so the gateway uses those that it last knew.</summary>
internal sealed class ActiveRules(ClusterClient cluster, AlertFiles files)
{
    private readonly LocalCopy<Dictionary<string, WrittenRule>> _known = files.Open(
        "rules", new Dictionary<string, WrittenRule>());
    private readonly Func<ClusterClient, Dictionary<string, Shared<WrittenRule>>?> _changed = RuleBook.Written.Watch();
    private readonly LocalCopy<WrittenOverride[]> _knownOverrides = files.Open<WrittenOverride[]>("overrides", []);
    private readonly Func<ClusterClient, Dictionary<string, Shared<WrittenOverride>>?> _changedOverrides =
        RuleOverrides.Stored.Watch();

    /// <summary>Most severe first.</summary>
    public List<HealthRule> Read() => !cluster.IsReplaying ? RuleBook.Read(cluster)
        : RuleBook.Merge(
            _known.Value.Select(rule => RuleBook.Of(rule.Key, rule.Value)), _knownOverrides.Value.Select(each => each.ToView()));

    /// <summary>Stores the current rules for the next replay.</summary>
    public void Cache()
    {
        _known.Update(known => _changed(cluster)?.ToDictionary(rule => rule.Key, rule => rule.Value.Value) ?? known);
        _knownOverrides.Update(known => _changedOverrides(cluster)?.Values.Select(each => each.Value).ToArray() ?? known);
    }
}
