using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Primitives.Cache;
using static Quorate.Common.Problems.ProblemTarget;

namespace Quorate.Gateway.Operations.Health.Rules;

internal sealed record GatewayFacts(Topology Topology) : AreaFacts
{
    public RedisCacheStats? Redis { get; init; }

    public ArchiveStatus? Archive { get; init; }

    /// <inheritdoc cref="ArchiveWriter.IsRecovering"/>
    public bool IsArchiveRecovering { get; init; }

    /// <summary>The channels with a recent failure.</summary>
    public IReadOnlyList<AlertChannelView> Failing { get; init; } = [];

    /// <summary>The channels that are limited to a saved view which does not exist.</summary>
    public IReadOnlyList<string> WithoutView { get; init; } = [];

    /// <summary>The channels to which a gateway that has just started has not sent anything yet.</summary>
    public IReadOnlyList<string> Untried { get; init; } = [];

    /// <summary>The expiry of each certificate file.</summary>
    public IReadOnlyList<KeyValuePair<string, DateTimeOffset>> Certificates { get; init; } = [];

    public IReadOnlyList<MonitoringFault> Faults { get; init; } = [];

    public IReadOnlyList<UnreadableRecord> Unreadable { get; init; } = [];

    /// <summary>The gateway's stall, if one has just ended.</summary>
    public Stall? Stall { get; init; }

    /// <summary>This gateway's name; null without a stall.</summary>
    public string? Gateway { get; init; }

    public override bool IsUnknown(HealthProblem problem) => problem.Kind switch
    {
        ProblemKinds.RedisAway => Redis?.State == RedisStates.Connecting,
        ProblemKinds.ChannelFailing => Untried.Contains(problem.Target.Name),
        ProblemKinds.GatewayMissing => Topology.Gateways is null || GatewayOf(problem)?.State == GatewayStates.Unknown,
        _ => false,
    };

    public override AlertEnding? EndingOf(HealthProblem problem)
    {
        if (problem.Kind != ProblemKinds.GatewayMissing)
        {
            return null;
        }

        if (GatewayOf(problem) is null)
        {
            return new(AlertEndings.Removed, $"Gateway {problem.Subject} was removed from the topology.");
        }

        return new(AlertEndings.Cleared, $"Gateway {problem.Subject} is back.");
    }

    private GatewayView? GatewayOf(HealthProblem problem) =>
        Topology.Gateways?.FirstOrDefault(each => each.Id == problem.Subject);
}

/// <summary>What the gateway itself depends on: the cache, the archive, channels, certificates and its own monitoring.</summary>
internal sealed class GatewayRules(
    ITopologySource topology, CacheService cache, ArchiveWriter archive, AlertChannels channels, OwnCertificates certificates,
    MonitoringFaults faults, UnreadableRecords unreadable, StallWatch stalls, GatewayId gateway, TimeProvider time) : IRuleArea
{
    /// <summary>Longer than the first attempt to notify a channel can take.</summary>
    private static readonly TimeSpan FirstAttempt = TimeSpan.FromSeconds(30);

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();

    public AreaFacts Read(DateTimeOffset now) => new GatewayFacts(topology.Current)
    {
        Redis = cache.Stats().Redis,
        Archive = archive.Status,
        IsArchiveRecovering = archive.IsRecovering,
        Failing =
            [.. channels.All.Where(channel => now - channel.RetryAt < HealthRules.Recently).Select(channel => channel.View)],
        WithoutView = [.. channels.All.Where(channel => channel.IsViewMissing).Select(channel => channel.View.Name)],
        Untried =
        [
            .. from channel in channels.All
               where (now - _startedAt).Duration() < FirstAttempt
                && channel.View is { SentAt: null, Failure: null, View: null }
               select channel.View.Name,
        ],
        Certificates = certificates.Ends(),
        Faults = faults.Current(),
        Unreadable = unreadable.Read(),
        Stall = (now - stalls.Last?.EndedAt)?.Duration() < MonitoringFaults.Memory ? stalls.Last : null,
        Gateway = stalls.Last is null ? null : gateway.Value,
    };

    [Finds(ProblemKinds.RedisAway)]
    public static IEnumerable<Finding> RedisAway(GatewayFacts facts) => facts.Redis is { State: RedisStates.Down } redis
        ? [new(Named(redis.Address), OfError(redis.Failure)) { Grace = Restarts.Grace }]
        : [];

    [Finds(ProblemKinds.CertificateEnding)]
    public static IEnumerable<Finding> EndingCertificates(GatewayFacts facts) =>
        from certificate in facts.Certificates.Concat(
            from node in facts.Topology.Nodes
            where node.CertificateEndsAt is not null
            select KeyValuePair.Create(node.Id, node.CertificateEndsAt!.Value))
        let daysLeft = (certificate.Value - facts.Now).TotalDays
        select new Finding(Named(certificate.Key), new() { Gateway = new() { ExpiresAt = certificate.Value } }, Measure: daysLeft);

    [Finds(ProblemKinds.ArchiveBehind)]
    public static IEnumerable<Finding> ArchiveBehind(GatewayFacts facts)
    {
        if (facts is { Archive.MissingSince: not null, Topology.HasQuorum: true })
        {
            var detail = facts.Archive.Failure ?? "The database has not kept up with the buffered history.";
            yield return new(WholeCluster, OfError(detail))
            {
                IsUnknown = facts.IsArchiveRecovering,
            };
        }
    }

    [Finds(ProblemKinds.ChannelFailing)]
    public static IEnumerable<Finding> FailingChannels(GatewayFacts facts) =>
        from channel in facts.Failing
        where channel.Failure is not null
        let evidence = new GatewayEvidence { LacksView = facts.WithoutView.Contains(channel.Name) }
        select new Finding(Named(channel.Name), new() { Gateway = evidence, Error = channel.Failure });

    [Finds(ProblemKinds.MonitoringFailed)]
    public static IEnumerable<Finding> FailedTasks(GatewayFacts facts) =>
        from fault in facts.Faults
        select new Finding(Named(fault.Task), OfError(fault.Error));

    [Finds(ProblemKinds.GatewayMissing)]
    public static IEnumerable<Finding> Missing(GatewayFacts facts) =>
        from each in facts.Topology.Gateways ?? []
        where each.MissingSince is not null
        select new Finding(Named(each.Id), new() { Gateway = new() }, Since: each.MissingSince);

    [Finds(ProblemKinds.GatewayStalled)]
    public static IEnumerable<Finding> Stalled(GatewayFacts facts) =>
        facts.Stall is { IsOfStart: false, Length.TotalSeconds: var seconds }
        ? [new(Named(facts.Gateway), new() { Gateway = new() { StalledSeconds = Math.Round(seconds) } }, Math.Round(seconds))]
        : [];

    [Finds(ProblemKinds.RecordUnreadable)]
    public static IEnumerable<Finding> Unreadable(GatewayFacts facts) =>
        from each in facts.Unreadable
        select new Finding(Named(each.Name), OfError(each.Error));

    private static ProblemEvidence OfError(string? error) => new() { Gateway = new(), Error = error };
}
