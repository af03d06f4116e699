using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>The topic <c>incidents</c>. Each subscriber has an instance, because an incident's summary depends on the alerts that it may read.</summary>
internal sealed class IncidentTopics(IncidentStore store, IncidentViews views, ChangeFeed feed) : IRestrictedTopicFamily
{
    /// <summary>One handler serves all subscribers. An event copies all of its handlers whenever one is removed.</summary>
    private readonly Lazy<Action> _listener = new(() =>
    {
        Action beat = feed.Changed.Beat;
        store.Changed += beat;
        return beat;
    });

    public string Prefix => Topics.Incidents;

    public bool Accepts(string parameter) => parameter.Length == 0;

    public ITopic Open(string name, string parameter) => Open(name, parameter, Rights.All);

    public ITopic Open(string name, string parameter, Rights rights)
    {
        _ = _listener.Value;
        return new IncidentTopic(store, views, rights);
    }

    private sealed class IncidentTopic(IncidentStore store, IncidentViews views, Rights rights) : ITopic
    {
        public string Name => Topics.Incidents;

        public long Version => store.Version;

        public TopicRead Snapshot() => new(
            Version,
            new Page<IncidentView>([.. IncidentViews.Sorted(store.All.Select(stored => views.Of(stored, rights)?.Incident).OfType<IncidentView>())], null),
            IsDelta: false);

        public TopicRead? Since(long version) => version == Version ? null : Snapshot() with { IsDelta = true };
    }
}
