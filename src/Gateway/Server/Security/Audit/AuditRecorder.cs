using Quorate.Core.StateMachine.Audit;
using Quorate.Node.Diagnostics;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Server.Security.Audit;

/// <summary>
/// Writes down what the clusters' logs say of who did what. What overrides others, cannot be undone, or changes who may do what has files of its own, so that no amount of ordinary writes
/// can push it out; so have refusals, so that they push out no writes. A gateway that starts hears again what the nodes' logs still have, and goes on where it stopped.
/// </summary>
internal sealed partial class AuditRecorder : BackgroundService
{
    /// <summary>Entries in memory while the disk takes none. What comes then is missing here, and a note says so; other gateways have it.</summary>
    private const int MaxWaiting = 1 << 16;

    private const long MaxForeignAgeMs = 86_400_000;

    private const string Missing = "missing";

    /// <summary>The part of a gap's note in the archive, which must not take the key of a record with the same revision.</summary>
    private const int GapPart = 255;

    /// <summary>Places in <see cref="Logs"/>.</summary>
    private const int Acts = 0;
    private const int Writes = 1;
    private const int Refusals = 2;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>How far the logs were read is noted although nothing happened.</summary>
    private static readonly TimeSpan Idle = TimeSpan.FromMinutes(1);

    private static readonly AuditContext Nobody = new("", "", "", "", AccessLevels.Manage, "audit", "audit");

    private readonly Lock _gate = new();

    /// <summary>For each of the logs, how far it had heard each cluster at the start: that much is heard again.</summary>
    private readonly IReadOnlyDictionary<string, long>[] _before;

    /// <summary>For each cluster, the index up to which the files were complete at the start.</summary>
    private readonly IReadOnlyDictionary<string, long> _resumed;

    private readonly Lazy<DateTimeOffset?> _storedGap;
    private readonly List<AuditFollower> _followers;
    private readonly AuditPosition _position;
    private readonly ResultViews _results;
    private readonly IRecordWriter _archive;
    private readonly string _region;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private DateTimeOffset _startedAt;
    private DateTimeOffset? _newGap;
    private DateTimeOffset _noted;
    private long _last;

    // One is filled, under the gate, while the other is written.
    private Group _waiting = new();
    private Group _taken = new();
    private List<Made> _forArchive = [];
    private bool _isBehind;

    public AuditRecorder(
        RegionSet regions, ClusterOptions options, IConfiguration configuration, ResultViews results, IRecordWriter archive,
        AuditFollowers followers, TimeProvider time, ILogger<AuditRecorder> logger)
    {
        (_results, _archive, _region, _time, _logger) = (results, archive, regions.First.Id, time, logger);
        _startedAt = time.GetUtcNow();
        var directory = Path.Combine(options.DataDirectory, "audit");
        var maxBytes = GatewaySettings.AuditMaxBytes.Read(configuration);
        Logs = [new(Path.Combine(directory, "acts"), maxBytes / 2), new(Path.Combine(directory, "writes"), maxBytes / 8 * 3), new(Path.Combine(directory, "refusals"), maxBytes / 8)];
        Array.ForEach(Logs, log => log.FoundCorrupt += (file, line) => Skipped(logger, file, line));
        _last = Logs.Max(log => log.Last.Entry);
        _before = Array.ConvertAll(Logs, log => log.Last.Positions);

        // Earlier versions had refusals among the writes.
        _before[Refusals] = _before[Refusals].Count > 0 ? _before[Refusals] : _before[Writes];
        _position = new(directory, Logs);
        _resumed = _before.Aggregate(_position.Load(), Merge);
        _storedGap = new(FindStoredGap, LazyThreadSafetyMode.PublicationOnly);
        _followers = followers.All;
        _followers.ForEach(follower => follower.Start(Take));
    }

    /// <summary>What overrides others or cannot be undone, other changes, and refusals.</summary>
    public AuditLog[] Logs { get; }

    /// <summary>The time before which the files have no entry.</summary>
    public DateTimeOffset Start()
    {
        DateTimeOffset startedAt;
        lock (_gate)
        {
            startedAt = _startedAt;
        }

        return Logs.Select(log => log.Start()?.At ?? startedAt).Append(startedAt).Min();
    }

    /// <summary>The first whole second after the latest gap in the files; null if they have none.</summary>
    public DateTimeOffset? GapEnd()
    {
        var stored = _storedGap.Value;
        lock (_gate)
        {
            return (_newGap ?? stored) is { } at ? DateTimeOffset.FromUnixTimeSeconds(at.ToUnixTimeSeconds() + 1) : null;
        }
    }

    /// <summary>The time since which no entry was evicted. Each of the logs has its own size limit.</summary>
    public DateTimeOffset CompleteFrom() =>
        Logs.Select(log => log.Start()).Where(start => start is { IsTruncated: true }).Max(start => start?.At) ?? Start();

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        _followers.ForEach(follower => follower.Dispose());

        // The shutdown timeout must not end this wait, or two threads would write the same file.
        await base.StopAsync(CancellationToken.None);
        _noted = default;
        Write();
    }

    public override void Dispose()
    {
        base.Dispose();
        Array.ForEach(Logs, log => log.Dispose());
    }

    /// <summary>On a thread of its own: while it waits for the disk, requests would lack one of the pool's.</summary>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.Factory.StartNew(
        () =>
        {
            while (!stoppingToken.WaitHandle.WaitOne(Interval))
            {
                Write();
            }
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    /// <summary>Makes the lines at once, with the mirror locked: the entry is in the processor's cache now, and nothing of it has to be kept.</summary>
    private bool Take(Seen seen)
    {
        lock (_gate)
        {
            if (_waiting.Lines[Acts].Count + _waiting.Lines[Writes].Count + _waiting.Lines[Refusals].Count >= MaxWaiting || _forArchive.Count >= MaxWaiting)
            {
                return false;
            }

            switch (seen.Event)
            {
                case CommandAudited command:
                    Add(seen, command);
                    break;
                case AuditReported reported:
                    foreach (var (part, note) in reported.Notes.Index())
                    {
                        var noted = EntryOf(seen, note.Context, TimeOf(note, seen), note.Result, note.Reason, note.Count);
                        Add(seen, new Made(NotedParts.Split(noted), part));
                    }

                    break;
                default:
                    AddGap(seen);
                    break;
            }

            return true;
        }
    }

    private void AddGap(in Seen seen)
    {
        var at = Times.Of(seen.At);
        var resumed = _resumed.GetValueOrDefault(seen.Cluster);
        var from = Math.Max(seen.MissingFrom, resumed + 1);
        if (from == 1 && _last == 0)
        {
            // The files of a new gateway begin after its first snapshot.
            _startedAt = at > _startedAt ? at : _startedAt;
        }
        else if (from <= seen.Index)
        {
            _newGap = at;
            var reason = $"This gateway did not receive log entries {from} to {seen.Index}. Other gateways may have them.";
            Add(seen, new Made(EntryOf(seen, Nobody, at, Missing, reason, 1), GapPart));
        }
    }

    private DateTimeOffset? FindStoredGap() => Logs[Writes]
        .Before(long.MaxValue, null, [JsonSerializer.SerializeToUtf8Bytes(Missing, ContractJson.Options)])
        .FirstOrDefault(entry => entry.Result == Missing)?.At;

    private void Add(in Seen seen, CommandAudited command)
    {
        var (result, (who, resource)) = (_results.AuditWordOf(command.Result, seen.Calendar), AuditContext.Split(command.Encoded));
        var isPlain = !seen.Authorizes && command.Reason is null && seen.Parts is null;
        if (isPlain && _waiting.Lines[Writes].TryAddAlike(_last + 1, seen, who.Span, resource.Span, result))
        {
            _last++;
            return;
        }

        Add(seen, new Made(EntryOf(seen, command.Context, Times.Of(seen.At), result, command.Reason, 1), Authorizes: seen.Authorizes), isPlain ? who.Span : default);
    }

    /// <param name="who">As in <see cref="AuditLines.Add"/>.</param>
    private void Add(in Seen seen, Made made, ReadOnlySpan<byte> who = default)
    {
        // Another member can write any number of entries, which must not evict this member's administrative actions.
        var log = seen.IsForeign ? Writes : made.Authorizes || IsAct(made.Entry) ? Acts : IsRefusal(made.Entry) ? Refusals : Writes;
        var isArchived = _archive.ArchivesAuditWrites || made.Authorizes
            || made.Entry is { Level: not AccessLevels.Write } or { Result: ErrorCodes.Forbidden or ErrorCodes.Unauthorized };
        if (isArchived)
        {
            _forArchive.Add(made);
        }

        if (seen.Index > _before[log].GetValueOrDefault(seen.Cluster))
        {
            // The archive needs each as an object, and no two requests have one trace.
            _waiting.Lines[log].Add(made.Entry, isArchived || made.Entry.Trace is not null ? default : who);
        }
    }

    private void Write()
    {
        List<Made> due;
        lock (_gate)
        {
            (due, _forArchive) = (_forArchive, []);
        }

        due.ForEach(Archive);
        try
        {
            // What the disk did not take the last time comes first.
            Write(_taken, isNoted: true);

            // In this order: what was read up to there waits already.
            var heard = _followers.Select(follower => follower.Heard).DistinctBy(heard => heard.Cluster).ToDictionary(heard => heard.Cluster, heard => heard.Index);
            lock (_gate)
            {
                (_waiting, _taken) = (_taken, _waiting);
            }

            var isNoted = (_time.GetUtcNow() - _noted).Duration() < Idle;
            _taken.Heard = heard;
            Write(_taken, isNoted);
            _position.Save(heard);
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

    private void Write(Group group, bool isNoted)
    {
        foreach (var (log, lines) in Logs.Zip(group.Lines))
        {
            if (lines.Count > 0 || !isNoted)
            {
                log.Append(lines, Merge(log.Last.Positions, group.Heard));
                lines.Clear();
            }

            if (!isNoted)
            {
                log.Anchor();
            }
        }
    }

    /// <summary>By its place in the log, which is the same at every gateway. Acts stand in the list of changes too.</summary>
    private void Archive(Made made)
    {
        var (entry, part, authorizes) = made;
        _archive.Add(RecordRow.Of(RecordKinds.Audit, _region, entry.At, $"{RecordRow.KeyOf(entry.Revision)}-{part}-{entry.Region}", entry with { Id = -((entry.Revision << 8) + part) }));
        if (authorizes || (entry.Level is not null && IsAct(entry)))
        {
            var who = AuditContexts.ActorOf(entry.Member, entry.Account);
            var action = new AuditedAction(entry.OperationId, entry.Resource, entry.Result, entry.Reason);
            _archive.Add(entry.Region ?? _region, action.ToEvent(entry.At, who));
        }
    }

    /// <summary>The archive creates a partition for each period that has a record, so another member must not choose the time freely.</summary>
    private static DateTimeOffset TimeOf(AuditNote note, in Seen seen) =>
        DateTimeOffset.FromUnixTimeMilliseconds(seen.IsForeign ? Math.Clamp(note.AtMs, seen.At.UnixMs - MaxForeignAgeMs, seen.At.UnixMs) : note.AtMs);

    private static Dictionary<string, long> Merge(IReadOnlyDictionary<string, long> left, IReadOnlyDictionary<string, long> right) =>
        left.Concat(right).GroupBy(pair => pair.Key).ToDictionary(of => of.Key, of => of.Max(pair => pair.Value));

    /// <summary>Signing in is one. What strangers do is none, nor what is refused at the door: anybody could push out acts with it.</summary>
    private static bool IsAct(AuditEntry entry) => entry is { Level: AccessLevels.Manage or null, Account.Length: > 0, Result: not (ErrorCodes.Forbidden or ErrorCodes.Overloaded) };

    /// <summary>Those that were too many to be told apart have no result.</summary>
    private static bool IsRefusal(AuditEntry entry) => entry.Result is ErrorCodes.Unauthorized or ErrorCodes.Forbidden or ErrorCodes.Overloaded or "";

    private AuditEntry EntryOf(in Seen seen, AuditContext context, DateTimeOffset at, string result, string? reason, int count) => new(
        ++_last, at, context.Account, context.Credential, context.Level.Length > 0 ? context.Level : null, context.Operation, context.Resource, seen.Parts, result, seen.Index, seen.Region, reason, context.Address,
        context.Trace.Length >= NodeTraces.TraceDigits ? context.Trace[..NodeTraces.TraceDigits] : null, count, seen.PreviousRevision)
    {
        Member = seen.Event?.Member,
        Deleted = seen.Deleted,
    };

    /// <param name="Part">Its place among those that one entry of the log tells of.</param>
    /// <param name="Authorizes">See <see cref="AuditParts.Authorizes"/>.</param>
    private readonly record struct Made(AuditEntry Entry, int Part = 0, bool Authorizes = false);

    /// <summary>What is written together.</summary>
    private sealed class Group
    {
        /// <summary>For each of the logs.</summary>
        public AuditLines[] Lines { get; } = [new(), new(), new()];

        /// <summary>For each cluster, up to which index of its log everything is in it, or written.</summary>
        public IReadOnlyDictionary<string, long> Heard { get; set; } = new Dictionary<string, long>();
    }

    [LoggerMessage(3250,
        LogLevel.Error, "The audit log cannot be written: {Problem} Entries are buffered in memory. Free space in the data directory, or check its owner.")]
    private static partial void NotWritten(ILogger logger, string problem);

    [LoggerMessage(3253, LogLevel.Warning, "The audit file {File} is corrupt in line {Line}. Lists omit that record.")]
    private static partial void Skipped(ILogger logger, string file, int line);
}
