using System.Collections.Concurrent;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Audit;
using Quorate.Gateway.Archive;
using Quorate.Gateway.Hosting;
using Quorate.Node.Diagnostics;

namespace Quorate.Gateway.Audit;

/// <summary>
/// Writes down what the clusters' logs say of who did what. What overrides others, cannot be undone, or changes who may do what has files of its own, so that no amount of ordinary writes
/// can push it out. A gateway that starts hears again what the nodes' logs still have, and goes on where it stopped.
/// </summary>
internal sealed partial class AuditRecorder : BackgroundService
{
    /// <summary>Entries in memory while the disk takes none. What comes then is missing here, and a note says so; other gateways have it.</summary>
    private const int MaxWaiting = 1 << 16;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>How far the logs were read is noted although nothing happened.</summary>
    private static readonly TimeSpan Idle = TimeSpan.FromMinutes(1);

    private readonly ConcurrentQueue<Group> _waiting = [];
    private readonly List<AuditFollower> _followers;
    private readonly ResultViews _results;
    private readonly ArchiveIntake _archive;
    private readonly string _region;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private DateTimeOffset _noted;
    private long _last;
    private bool _isBehind;

    public AuditRecorder(RegionSet regions, ClusterOptions options, IConfiguration configuration, ResultViews results, ArchiveIntake archive, TimeProvider time, ILogger<AuditRecorder> logger)
    {
        (_results, _archive, _region, _time, _logger) = (results, archive, regions.First.Id, time, logger);
        var directory = Path.Combine(options.DataDirectory, "audit");
        var maxBytes = configuration.GetValue(AuditFeature.MaxBytesKey, AuditFeature.DefaultMaxBytes) / 2;
        Logs = [new AuditLog(Path.Combine(directory, "acts"), maxBytes), new AuditLog(Path.Combine(directory, "writes"), maxBytes)];
        _last = Logs.Max(log => log.Last.Entry);
        var heard = Merge(Logs[0].Last.Positions, Logs[1].Last.Positions);
        _followers = [.. regions.Served.Select(region => new AuditFollower(region.Cluster, regions.Options.AreOff ? null : region.Id, heard, Take))];
    }

    /// <summary>What overrides others or cannot be undone, and the rest.</summary>
    public AuditLog[] Logs { get; }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        _followers.ForEach(follower => follower.Dispose());
        await base.StopAsync(cancellationToken);
        _noted = default;
        Write();
    }

    public override void Dispose()
    {
        base.Dispose();
        Array.ForEach(Logs, log => log.Dispose());
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, _time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Write();
        }
    }

    private bool Take(Seen seen)
    {
        if (_waiting.Count >= MaxWaiting)
        {
            return false;
        }

        // What it says is kept, and not the command, whose values may be large.
        _waiting.Enqueue(new Group(seen.Cluster, seen.Index, [.. EntriesOf(seen)], seen.Event is CommandAudited { Result: AccessResult.Written or AccessResult.Deleted { Existed: true } }));
        return true;
    }

    private void Write()
    {
        // In this order: what was read up to there waits already.
        var heard = _followers.Select(follower => follower.Heard).DistinctBy(heard => heard.Cluster).ToDictionary(heard => heard.Cluster, heard => heard.Index);
        var group = _waiting.ToArray();
        var isNoted = _time.GetUtcNow() - _noted < Idle;
        if (group.Length == 0 && isNoted)
        {
            return;
        }

        try
        {
            var entries = group.SelectMany(waiting => waiting.Entries.Select(entry => (waiting.Cluster, waiting.Index, IsAct: waiting.ChangesAccess || IsAct(entry), Entry: entry with { Id = ++_last }))).ToList();
            for (var i = 0; i < Logs.Length; i++)
            {
                var (log, isOfActs) = (Logs[i], i == 0);
                var before = log.Last.Positions;
                List<AuditEntry> own = [.. entries.Where(each => each.IsAct == isOfActs && each.Index > before.GetValueOrDefault(each.Cluster)).Select(each => each.Entry)];
                if (own.Count > 0 || !isNoted)
                {
                    log.Append(own, Merge(before, heard));
                }

                if (!isNoted)
                {
                    log.Anchor();
                }
            }

            for (var i = 0; i < group.Length; i++)
            {
                _waiting.TryDequeue(out _);
                Archive(group[i]);
            }

            (_isBehind, _noted) = (false, isNoted ? _noted : _time.GetUtcNow());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (!_isBehind)
            {
                NotWritten(_logger, error.Message);
            }

            _isBehind = true;
        }
    }

    /// <summary>By its place in the log, which is the same at every gateway. Acts stand in the list of changes too.</summary>
    private void Archive(Group group)
    {
        for (var i = 0; i < group.Entries.Count; i++)
        {
            var entry = group.Entries[i];
            if (_archive.Options.AuditWrites || group.ChangesAccess || entry is { Level: not AccessLevels.Write } or { Result: ErrorCodes.Forbidden or ErrorCodes.Unauthorized })
            {
                _archive.Add(RecordRow.Of(RecordKinds.Audit, _region, entry.At, $"{RecordRow.KeyOf(group.Index)}-{i}-{entry.Region}", entry with { Id = -((group.Index << 8) + i) }));
            }

            if (group.ChangesAccess || entry is { Level: AccessLevels.Manage, Account.Length: > 0 })
            {
                var what = $"{entry.OperationId} {entry.Resource}: {entry.Result}{(entry.Reason is null ? "" : $" ({entry.Reason})")}";
                _archive.Add(entry.Region ?? _region, new EventView(0, entry.At, "system.audit.act", ProblemSeverities.Info, entry.Resource, what, entry.Account));
            }
        }
    }

    private static Dictionary<string, long> Merge(IReadOnlyDictionary<string, long> left, IReadOnlyDictionary<string, long> right) =>
        left.Concat(right).GroupBy(pair => pair.Key).ToDictionary(of => of.Key, of => of.Max(pair => pair.Value));

    /// <summary>Signing in is one. Whatever strangers do is none, so that they cannot push out what is.</summary>
    private static bool IsAct(AuditEntry entry) => entry is { Level: AccessLevels.Manage or null, Account.Length: > 0 };

    private IEnumerable<AuditEntry> EntriesOf(Seen seen) => seen.Event switch
    {
        CommandAudited audited => [EntryOf(seen, audited.Context, Times.Of(seen.At), _results.WordOf(audited.Result, seen.Calendar), audited.Reason, 1) with { Parts = AuditParts.Of(audited.Command) }],
        AuditReported reported => reported.Notes.Select(note => EntryOf(seen, note.Context, DateTimeOffset.FromUnixTimeMilliseconds(note.AtMs), note.Result, note.Reason, note.Count)),
        _ => [EntryOf(seen, Nobody, Times.Of(seen.At), "missing", $"What the log has from {seen.MissingFrom} to {seen.Index - 1} was not heard here. Other gateways may have it.", 1)],
    };

    private static readonly AuditContext Nobody = new("", "", "", "", AccessLevels.Manage, "audit", "audit");

    private static AuditEntry EntryOf(Seen seen, AuditContext context, DateTimeOffset at, string result, string? reason, int count) => new(
        0, at, context.Account, context.Credential, context.Level.Length > 0 ? context.Level : null, context.Operation, context.Resource, null, result, seen.Index, seen.Region, reason, context.Address,
        context.Trace.Length >= NodeTraces.TraceDigits ? context.Trace[..NodeTraces.TraceDigits] : null, count);

    /// <summary>What an entry of a cluster's log adds to the audit.</summary>
    private sealed record Group(string Cluster, long Index, IReadOnlyList<AuditEntry> Entries, bool ChangesAccess);

    [LoggerMessage(3250, LogLevel.Error, "The audit cannot be written: {Problem} It waits in memory. Make room in the data directory, or check its owner.")]
    private static partial void NotWritten(ILogger logger, string problem);
}
