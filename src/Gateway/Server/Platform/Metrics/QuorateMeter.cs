using System.Diagnostics.Metrics;
using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Metrics;

/// <summary>The instruments of a feature.</summary>
internal interface IInstruments
{
    void Register(GatedMeter meter);
}

/// <summary>The product's own instruments. Names are part of the contract with dashboards and alerts.</summary>
internal sealed class QuorateMeter : IDisposable
{
    public const string Name = "Quorate";

    private readonly Meter _meter;
    private readonly SeriesOverflow _overflow;

    /// <param name="name"><see cref="Name"/>, or another where several gateways share a process.</param>
    public QuorateMeter(string name, IEnumerable<IInstruments> features, RegionSet regions)
    {
        _meter = new Meter(name);
        foreach (var feature in features)
        {
            feature.Register(new GatedMeter(_meter, regions.First.Cluster, regions));
        }

        _overflow = new SeriesOverflow(_meter);
    }

    public void Dispose()
    {
        _overflow.Dispose();
        _meter.Dispose();
    }
}

internal static class InstrumentsExtensions
{
    public static IServiceCollection AddInstruments<T>(this IServiceCollection services)
        where T : class, IInstruments => services.AddSingleton<IInstruments, T>();
}
