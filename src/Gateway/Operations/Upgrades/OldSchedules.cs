using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Upgrades;

/// <summary>
/// Converts the intervals that releases up to 0.9.0 learned into overrides of <c>reader_stuck</c>. They were stored under
/// a hash of their reader, so each is converted when a poll finds that reader, and is then deleted.
/// </summary>
internal sealed class OldSchedules(ClusterClient cluster, SystemSet systems, MonitoringFaults faults, TimeProvider time)
    : BackgroundService
{
    public const string Reason = "Converted from the interval that release 0.9.0 or an earlier one had learned.";

    private const string Name = "all";

    /// <summary>Those releases forgot an interval after this many cycles without a confirmation.</summary>
    private const int MaxCycles = 3;

    /// <summary>An interval up to two thirds of the present delay needs no override.</summary>
    private const double Margin = 1.5;

    /// <summary>A large system needs this long to list all of its groups.</summary>
    private static readonly TimeSpan Discovery = TimeSpan.FromHours(1);

    private static readonly SharedRecords<Dictionary<string, Schedule>> Records = new(RecordBudget.Schedules);

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();

    /// <summary>Converts the intervals whose readers are known now.</summary>
    public async Task ConvertAsync(IEnumerable<SystemPicture> pictures, CancellationToken cancel)
    {
        if (Records.ReadCurrent(cluster)?.GetValueOrDefault(Name) is not { } stored)
        {
            return;
        }

        var now = time.GetUtcNow();
        var left = stored.Value.Where(each => now - _startedAt < Discovery || now - each.Value.At < MaxCycles * each.Value.Length)
            .ToDictionary();
        foreach (var (row, assessed) in pictures.SelectMany(system => system.Readers.Values))
        {
            var key = KeyOf(row.System, assessed.Reader.Id);
            if (left.TryGetValue(key, out var schedule) && await TryConvertAsync(ProblemTarget.Of(row), schedule, cancel))
            {
                left.Remove(key);
            }
        }

        if (left.Count < stored.Value.Count)
        {
            await Records.TryPutAsync(cluster, Name, left.Count == 0 ? null : left, stored.Revision, cancel);
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => faults.RepeatAsync(
        "learned intervals", TimeSpan.FromSeconds(5), cancel => ConvertAsync(systems.Others, cancel), stoppingToken);

    private static string KeyOf(string system, string reader) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{system}/{reader}")), 0, 8);

    /// <summary>The override has the patience of those releases, and the other values of the one that applies.</summary>
    private async Task<bool> TryConvertAsync(ProblemTarget reader, Schedule schedule, CancellationToken cancel)
    {
        var rule = RuleBook.Read(cluster).Find(each => each.Kind == ProblemKinds.ReaderStuck)!.For(reader);
        if (Margin * schedule.Length <= rule.After)
        {
            return true;
        }

        var delayMs = Math.Min(2 * (long)Math.Ceiling(schedule.Length.TotalMinutes) * 60_000, OverrideScope.MaxDelayMs);
        var applying = rule.Applied ?? new(rule.Name, AlertOverrideMatches.OneObject, reader.Subject!);
        var converted = applying with { Match = AlertOverrideMatches.OneObject, Subject = reader.Subject!, ForMs = delayMs };
        var key = RuleOverrides.KeyOf(converted.Rule, converted.Match, converted.Subject);
        var written = WrittenOverride.Of(converted with { By = null, Reason = Reason });
        var revision = RuleOverrides.Stored.Find(cluster, key)?.Revision ?? 0;
        return await RuleOverrides.Stored.TryPutAsync(cluster, key, written, revision, cancel) == true;
    }

    /// <param name="At">When a pause of this length last ended.</param>
    /// <param name="Server">Release 0.9.0 reads it during a rolling upgrade.</param>
    internal sealed record Schedule(
        TimeSpan Length,
        DateTimeOffset At,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Server = null);
}
