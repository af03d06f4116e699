using Quorate.Bench.Measure;

namespace Quorate.Bench.Report;

/// <summary>Collects repeated measurements of costs by system. Lower is better for all of them.</summary>
internal sealed class VersionTable
{
    private readonly List<(string What, string Unit, string System, double Value)> _values = [];

    public void Add(string what, string unit, string system, double value) => _values.Add((what, unit, system, value));

    /// <param name="current">The system of the current version.</param>
    /// <param name="earlier">The same system in the earlier version; null if there is none.</param>
    public Section ToSection(string title, string note, string current, string? earlier)
    {
        var systems = _values.Select(item => item.System).Distinct().ToList();
        var quantities = _values.Select(item => (item.What, item.Unit)).Distinct().ToList();
        return new Section(
            title,
            [
                .. from quantity in quantities
                   let before = Of(quantity.What, earlier)
                   where before.Values.Count > 0
                   select Comparison.WithEarlier(quantity.What, current, quantity.Unit, before, Of(quantity.What, current)),
            ],
            [note],
            new Table(["", .. systems], [.. quantities.Select(quantity => Row(quantity.What, quantity.Unit))]));

        string[] Row(string what, string unit) => [$"{what}, {unit}", .. systems.Select(system => Numbers.ShowWithRange(Of(what, system)))];
    }

    public Figures Of(string what, string? system) =>
        Figures.Median(_values.Where(item => item.What == what && item.System == system).Select(item => item.Value));
}
