using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Health;

/// <summary>Gives the polls of attached systems the settings of the rules, and starts a poll when those change.</summary>
internal sealed class RuleSettings : BackgroundService
{
    private readonly ClusterClient _cluster;
    private readonly SystemSet _systems;
    private readonly ActiveRules _rules;
    private readonly MonitoringFaults _faults;
    private object? _version;
    private string _applied = SummaryOf(HealthRules.All);

    public RuleSettings(ClusterClient cluster, SystemSet systems, ActiveRules rules, MonitoringFaults faults)
    {
        _cluster = cluster;
        _systems = systems;
        _rules = rules;
        _faults = faults;
        systems.Starting += watch => watch.Settings = () => Of(rules.Read(), watch.View.Name);
    }

    public static ObjectSettings Of(IReadOnlyList<HealthRule> rules, string system)
    {
        var stuck = rules.First(rule => rule.Kind == ProblemKinds.ReaderStuck);
        var settings = new ObjectSettings { PatienceOf = (_, _) => stuck.After };
        if (stuck.Overrides.Count > 0)
        {
            settings = settings with
            {
                PatienceOf = (name, source) => stuck.For(ProblemTarget.OfReader(system, name, source)).After,
            };
        }

        // A custom rule can have replaced this one.
        var failed = rules.FirstOrDefault(rule => rule.Kind == ProblemKinds.JobsFailed);
        if (failed?.Overrides.Any(each => each.ExpectedErrors is not null) != true)
        {
            return settings;
        }

        return settings with
        {
            ExpectedErrorsOf = queue =>
                failed.For(new ProblemTarget($"{system}/{queue}", system, queue)).Applied?.ExpectedErrors ?? [],
        };
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        _faults.RepeatAsync("rule settings", TimeSpan.FromSeconds(1), _ => RefreshAsync(), stoppingToken);

    private static string SummaryOf(IEnumerable<HealthRule> rules) => JsonSerializer.Serialize(
        rules.Where(rule => rule.Kind is ProblemKinds.ReaderStuck or ProblemKinds.JobsFailed)
            .OrderBy(rule => rule.Kind, StringComparer.Ordinal)
            .Select(rule => new { rule.After, rule.Overrides }));

    private Task RefreshAsync()
    {
        var version = (RuleBook.Written.VersionOf(_cluster), RuleOverrides.Stored.VersionOf(_cluster));
        if (_cluster.IsReplaying || version.Equals(_version))
        {
            return Task.CompletedTask;
        }

        _version = version;
        var summary = SummaryOf(_rules.Read());
        foreach (var watch in _systems.All.Skip(1).Where(_ => summary != _applied))
        {
            watch.Refresh();
        }

        _applied = summary;
        return Task.CompletedTask;
    }
}
