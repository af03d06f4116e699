using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Tests.Metrics;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Compatibility.Names;

/// <summary>The metrics that <c>/metrics</c> exports, with their types and labels.</summary>
internal static class MetricNames
{
    public static async Task<IEnumerable<string>> ReadAsync(ObservedGateway gateway)
    {
        var own = Instruments(gateway.Services).Select(instrument => instrument.Name).ToHashSet();
        var listed = NameList.All.Where(line => line.StartsWith("metric ", StringComparison.Ordinal)).Select(line => line["metric ".Length..]).ToHashSet();
        var (names, watch) = (new HashSet<string>(), Stopwatch.StartNew());
        do
        {
            await gateway.ChangeDocumentAsync();
            await gateway.PollRedisAsync();
            foreach (var http in (HttpClient[])[gateway.Http, gateway.Byzantine])
            {
                names.UnionWith(Exposition.Read(await http.GetStringAsync("/metrics"), isOpenMetrics: false).Values.SelectMany(Names));
            }

            await Task.Delay(100);
        }
        while ((Silent().Count > 0 || !listed.IsSubsetOf(names)) && watch.Elapsed < Eventually.Deadline);

        Assert.True(Silent().Count == 0, $"Labels are unknown. Make {nameof(ObservedGateway)} produce a series of each: {string.Join(", ", Silent())}");

        // The series of .NET and ASP.NET Core depend on what else the process has done. They are guarded once they are listed.
        return names.Where(name => own.Contains(name.Split(' ')[0]) || listed.Contains(name));

        List<string> Silent() => [.. own.Except(names.Select(name => name.Split(' ')[0]))];
    }

    /// <summary>The instruments and tags of the .NET client.</summary>
    public static IEnumerable<string> OfClient() => Regex
        .Matches(File.ReadAllText(Path.Combine(NameList.Repository, "src/Client/Quorate.Client/QuorateTelemetry.cs")), @"""([a-z]+(?:\.[a-z_]+)+)""")
        .Select(literal => literal.Groups[1].Value);

    private static IEnumerable<string> Names(Family family) => family.Samples
        .SelectMany(sample => Regex.Matches(sample.Labels, """(\w+)="(?:[^"\\]|\\.)*"(,|$)"""))
        .Select(label => $"{family.Name} label {label.Groups[1].Value}")
        .Append($"{family.Name} {family.Type}");

    public static List<Instrument> Instruments(IServiceProvider services)
    {
        using var meter = new Meter(nameof(MetricNames));
        var regions = services.GetRequiredService<RegionSet>();
        var logger = Microsoft.Extensions.Logging.Abstractions.NullLogger<GatedMeter>.Instance;
        var gated = new GatedMeter(meter, regions.First.Cluster, regions, logger);
        services.GetServices<IInstruments>().ToList().ForEach(feature => feature.Register(gated));
        var published = new ConcurrentBag<Instrument>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => published.Add(instrument) };
        listener.Start();
        return [.. published.Where(instrument => instrument.Meter == meter)];
    }
}
