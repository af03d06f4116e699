using Quorate.Gateway.Adapters;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Systems;

/// <summary>Turns a reading into the rows that viewers get.</summary>
internal sealed partial class SystemWatch
{
    private const int MaxRows = 50_000;
    private const int MaxGaps = 20;

    private Coverage Coverage => field ??= new(_budget.Polls);

    private SystemPicture PictureOf(Reading reading)
    {
        var loss = Coverage.Observe(reading);
        var read = View.Kind == SystemView.Own ? reading.Rows : Trends.Observe(reading, Lag.Judge(reading, _resets));
        var all = read.ToLookup(row => SystemFacets.Of(row.GetType()));
        reading.Gaps.UnionWith(all.Where(facet => facet.Count() > MaxRows).Select(facet => new SystemGap(facet.Key, $"Only the worst {MaxRows} of {facet.Count()} are listed.")));
        var rows = all.SelectMany(facet => SystemPicture.WorstFirst(facet).Take(MaxRows).Select(row => row with { System = View.Name }).DistinctBy(row => row.Id).OrderBy(row => row.Id, StringComparer.Ordinal));
        rows = View.Payloads is null ? rows : rows.Select(PayloadViews.Hide);
        var view = View with
        {
            Freshness = reading.Gaps.Count == 0 ? SystemFreshness.Live : SystemFreshness.Partial,
            ReadAt = reading.At,
            Gaps = [.. reading.Gaps.Take(MaxGaps)],
            Rows = all.ToDictionary(facet => facet.Key, facet => facet.Count()),
            Troubled = all.ToDictionary(facet => facet.Key, facet => facet.Count(row => RowSeverities.IsTroubled(row.Severity))),
            Commands = _budget.Commands,
        };
        if (View.Kind != SystemView.Own)
        {
            var objects = all[SystemFacets.Members].Concat(all[SystemFacets.Queues]);
            view = view with
            {
                Version = all[SystemFacets.Members].OfType<SystemMember>().Select(member => member.Version).FirstOrDefault(each => each is not null),
                Types = objects.CountBy(row => row.Type).ToDictionary(),
            };
        }

        return new(view, rows.ToLookup(row => SystemFacets.Of(row.GetType())))
        {
            Loss = loss,
            Failures = Coverage.Failures,
            HasUnreadRows = Coverage.HasUnreadRows,
            FirstReadAt = Picture.FirstReadAt ?? reading.At,
            RawRows = [.. reading.RawRows.DistinctBy(row => row.Name).OrderByDescending(row => row.Depth).Select(row => row with { System = View.Name })],
        };
    }
}
