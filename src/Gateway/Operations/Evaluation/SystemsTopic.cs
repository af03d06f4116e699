using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>
/// The views of the systems, with dormancy applied. The rules run after a poll has published its view, so the topic
/// changes with either.
/// </summary>
/// <param name="services">Resolved late, because the systems and the rules depend on the feed.</param>
internal sealed class SystemsTopic(IServiceProvider services) : IFedTopic<Page<SystemView>>, IReplacementTopic
{
    private readonly Lock _gate = new();
    private readonly ValueTopic<Page<SystemView>> _topic = new(Topics.Systems, new([], null));
    private volatile Page<SystemView>? _polled;
    private (Page<SystemView>? Polled, Dormancy? Dormancy) _applied;
    private List<int> _counts = [];

    public string Name => _topic.Name;

    public long Version => Current().Version;

    public void Add(Page<SystemView> item) => _polled = item;

    public TopicRead Snapshot() => Current().Snapshot();

    public TopicRead? Since(long version) => Current().Since(version);

    private ValueTopic<Page<SystemView>> Current()
    {
        if (_polled is null)
        {
            return _topic;
        }

        var dormancy = services.GetRequiredService<RegionEvaluator>().Dormancy;
        lock (_gate)
        {
            var polled = _polled;
            var isPolled = !ReferenceEquals(polled, _applied.Polled);
            if (!isPolled && dormancy == _applied.Dormancy)
            {
                return _topic;
            }

            var pictures = services.GetRequiredService<SystemSet>().All.Select(watch => watch.Picture).ToList();
            var views = pictures.ConvertAll(dormancy.ViewOf);
            var counts = views.SelectMany(view => view.Troubled.Values.Append(view.WouldBeDormant)).ToList();
            if (isPolled || !counts.SequenceEqual(_counts))
            {
                var rows = pictures.SelectMany(each => each.Rows).SelectMany(facet => facet).Select(dormancy.Counted);
                _topic.Add(new(new CountedSystems(views, rows), null));
            }

            _applied = (polled, dormancy);
            _counts = counts;
            return _topic;
        }
    }
}
