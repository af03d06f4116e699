using System.Runtime.InteropServices;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Approvals;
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

    /// <summary>Up to this size an entry of the log may be kept in memory by a slice of it.</summary>
    private const int SmallEntry = 1024;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>How far the logs were read is noted although nothing happened.</summary>
    private static readonly TimeSpan Idle = TimeSpan.FromMinutes(1);

    private readonly List<Waiting> _waiting = [];
    private readonly List<Waiting> _taken = [];
    private readonly List<AuditFollower> _followers;
    private readonly ResultViews _results;
    private readonly ArchiveIntake _archive;
    private readonly string _region;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private DateTimeOffset _noted;
    private AuditContext? _context;
    private long _last;
    private int _archived;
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
        // What it says is kept, and not the command, whose values may be large.
        var waiting = seen.Event is not CommandAudited audited ? new Waiting(seen) : new Waiting(seen with { Event = null })
        {
            Context = MemoryMarshal.TryGetArray(audited.Encoded, out var entry) && entry.Array!.Length <= SmallEntry ? audited.Encoded : audited.Encoded.ToArray(),
            Result = WordOf(audited.Result, seen.Calendar),
            Reason = audited.Reason,
            Authorizes = audited.Result is AccessResult.Written or AccessResult.Deleted { Existed: true } or ApprovalResult.Voted or ApprovalResult.Rejected or ApprovalResult.Used,
        };
        lock (_waiting)
        {
            if (_waiting.Count + _taken.Count >= MaxWaiting)
            {
                return false;
            }

            _waiting.Add(waiting);
            return true;
        }
    }

    private void Write()
    {
        // In this order: what was read up to there waits already.
        var heard = _followers.Select(follower => follower.Heard).DistinctBy(heard => heard.Cluster).ToDictionary(heard => heard.Cluster, heard => heard.Index);
        lock (_waiting)
        {
            _taken.AddRange(_waiting);
            _waiting.Clear();
        }

        var isNoted = _time.GetUtcNow() - _noted < Idle;
        if (_taken.Count == 0 && isNoted)
        {
            return;
        }

        try
        {
            foreach (var (log, entries) in Logs.Zip(Sort()))
            {
                if (entries.Count > 0 || !isNoted)
                {
                    log.Append(entries, Merge(log.Last.Positions, heard));
                }

                if (!isNoted)
                {
                    log.Anchor();
                }
            }

            _taken.Clear();
            (_isBehind, _noted, _archived) = (false, isNoted ? _noted : _time.GetUtcNow(), 0);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (!_isBehind)
            {
                NotWritten(_logger, error.Message);
            }

            (_isBehind, _archived) = (true, _taken.Count);
        }
    }

    /// <summary>What each of the logs lacks of what was taken. The archive gets its share on the way, once.</summary>
    private List<AuditEntry>[] Sort()
    {
        List<AuditEntry>[] lacking = [[], new(_taken.Count)];
        foreach (var (place, waiting) in _taken.Index())
        {
            var entries = EntriesOf(waiting);
            for (var i = 0; i < entries.Length; i++)
            {
                var log = waiting.Authorizes || IsAct(entries[i]) ? 0 : 1;
                if (waiting.Seen.Index > Logs[log].Last.Positions.GetValueOrDefault(waiting.Seen.Cluster))
                {
                    lacking[log].Add(entries[i]);
                }

                if (place >= _archived)
                {
                    Archive(entries[i], i, waiting.Authorizes);
                }
            }
        }

        return lacking;
    }

    /// <summary>By its place in the log, which is the same at every gateway. Acts stand in the list of changes too.</summary>
    private void Archive(AuditEntry entry, int part, bool authorizes)
    {
        if (_archive.Options.AuditWrites || authorizes || entry is { Level: not AccessLevels.Write } or { Result: ErrorCodes.Forbidden or ErrorCodes.Unauthorized })
        {
            _archive.Add(RecordRow.Of(RecordKinds.Audit, _region, entry.At, $"{RecordRow.KeyOf(entry.Revision)}-{part}-{entry.Region}", entry with { Id = -((entry.Revision << 8) + part) }));
        }

        if (authorizes || (entry.Level is not null && IsAct(entry)))
        {
            var what = $"{entry.OperationId} {entry.Resource}: {entry.Result}{(entry.Reason is null ? "" : $" ({entry.Reason})")}";
            _archive.Add(entry.Region ?? _region, new EventView(0, entry.At, "system.audit.act", ProblemSeverities.Info, entry.Resource, what, entry.Account));
        }
    }

    private static Dictionary<string, long> Merge(IReadOnlyDictionary<string, long> left, IReadOnlyDictionary<string, long> right) =>
        left.Concat(right).GroupBy(pair => pair.Key).ToDictionary(of => of.Key, of => of.Max(pair => pair.Value));

    /// <summary>Signing in is one. What strangers do is none, nor what is refused at the door: anybody could push out acts with it.</summary>
    private static bool IsAct(AuditEntry entry) => entry is { Level: AccessLevels.Manage or null, Account.Length: > 0, Result: not (ErrorCodes.Forbidden or ErrorCodes.Overloaded) };

    /// <summary>Of several operations it also says whether they went as they were meant.</summary>
    private string WordOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.TransactionDone { Succeeded: false } => "compare_failed",
        CommandResult.Batched batched when _results.HasRefusal(batched.Results, calendar) => "batch_with_refusals",
        _ => _results.WordOf(result, calendar),
    };

    private AuditEntry[] EntriesOf(in Waiting waiting) => waiting.Result is { } result
        ? [EntryOf(waiting.Seen, _context = AuditContext.Decode(waiting.Context, _context), Times.Of(waiting.Seen.At), result, waiting.Reason, 1)]
        : NotesOf(waiting.Seen);

    private AuditEntry[] NotesOf(Seen seen) => seen.Event is AuditReported reported
        ? [.. reported.Notes.Select(note => EntryOf(seen, note.Context, DateTimeOffset.FromUnixTimeMilliseconds(note.AtMs), note.Result, note.Reason, note.Count))]
        : [EntryOf(seen, Nobody, Times.Of(seen.At), "missing", $"What the log has from {seen.MissingFrom} to {seen.Index - 1} was not heard here. Other gateways may have it.", 1)];

    private static readonly AuditContext Nobody = new("", "", "", "", AccessLevels.Manage, "audit", "audit");

    private AuditEntry EntryOf(Seen seen, AuditContext context, DateTimeOffset at, string result, string? reason, int count) => new(
        ++_last, at, context.Account, context.Credential, context.Level.Length > 0 ? context.Level : null, context.Operation, context.Resource, seen.Parts, result, seen.Index, seen.Region, reason, context.Address,
        context.Trace.Length >= NodeTraces.TraceDigits ? context.Trace[..NodeTraces.TraceDigits] : null, count, seen.PreviousRevision);

    /// <summary>What an entry of a cluster's log adds to the audit. No object, so that waiting costs the garbage collector nothing.</summary>
    /// <param name="Authorizes">It changes who may do what, or is the word of a second person.</param>
    private readonly record struct Waiting(Seen Seen, ReadOnlyMemory<byte> Context = default, string? Result = null, string? Reason = null, bool Authorizes = false);

    [LoggerMessage(3250, LogLevel.Error, "The audit cannot be written: {Problem} It waits in memory. Make room in the data directory, or check its owner.")]
    private static partial void NotWritten(ILogger logger, string problem);
}
