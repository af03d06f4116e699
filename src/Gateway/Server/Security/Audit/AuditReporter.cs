using System.Security.Cryptography;
using Quorate.Core.StateMachine.Audit;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Audit;

/// <summary>
/// Tells all gateways of what changed nothing in the replicated state and yet has to be remembered. Equal notes become one with a number; how many go into the log in a
/// while is bounded, so that strangers cannot fill it. What waits for a quorum is on disk.
/// </summary>
internal sealed partial class AuditReporter(ClusterClient cluster, ClusterOptions options, TimeProvider time, ILogger<AuditReporter> logger)
    : BackgroundService, IAuditReporter
{
    public const string Done = "done";

    /// <summary>Copies everything in one request, so each is told of.</summary>
    private const string Backup = "backup";

    /// <summary>What is refused was not checked, and may be as long as a request's line.</summary>
    private const int MaxRefusedResource = 256;

    /// <summary>Different notes that wait. Refusals that come then are counted by account, and from twice as many on also what was done.</summary>
    private const int MaxWaiting = 1000;

    /// <summary>Notes that may go into the log at once, and how many more each second.</summary>
    private const int MaxReport = 100;
    private const int PerSecond = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Who reads everything again and again, as followers do, is told of so often.</summary>
    private static readonly TimeSpan ReadInterval = TimeSpan.FromHours(1);

    /// <summary>How long a response waits for its note to enter the log. The note is on disk by then.</summary>
    private static readonly TimeSpan ReplicationLimit = TimeSpan.FromSeconds(1);

    private static readonly AuditContext Others = new("", "", "", "", "", "others", "");

    private readonly string _file = Path.Combine(options.DataDirectory, "audit", "unreported.json");
    private readonly Lock _gate = new();
    private readonly Lock _fileGate = new();
    private readonly Dictionary<(AuditContext, string, string?), AuditNote> _waiting = [];
    private readonly Dictionary<AuditContext, long> _readers = [];
    private double _allowance = MaxReport;
    private Report? _report;
    private Task _sending = Task.CompletedTask;
    private CancellationToken _stopping;
    private bool _isKept;

    /// <param name="result">What came of it: <see cref="Done"/>, or the code of a problem.</param>
    public void Note(AuditContext context, string result, string? reason) => Add(new AuditNote(time.GetUtcNow().ToUnixTimeMilliseconds(), context, result, reason, 1));

    /// <summary>The notes that are not in the log yet, as without a quorum.</summary>
    public List<AuditNote> Unreplicated()
    {
        lock (_gate)
        {
            return [.. _report?.Notes ?? [], .. _waiting.Values];
        }
    }

    /// <summary>Writes the waiting notes to disk, so that they survive a crash.</summary>
    /// <param name="replicate">Also appends them to the log if there is a quorum, so that they survive the loss of the disk.</param>
    public async Task StoreAsync(bool replicate)
    {
        Keep();
        if (replicate && cluster.IsCurrent())
        {
            // The action is done, so a failure to replicate its note must not fail the request.
            await QueueReport().WaitAsync(cluster.Deadlines.Of(ReplicationLimit))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (File.Exists(_file) && JsonSerializer.Deserialize<Unreported>(await File.ReadAllBytesAsync(_file, cancellationToken)) is { } kept)
            {
                (_report, _isKept) = (kept.Report, true);
                kept.Waiting.ForEach(Add);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            NotKept(logger, _file, error.Message);
        }

        await base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        Keep();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        _stopping = stoppingToken;
        using var timer = new PeriodicTimer(Interval, time.OnSharedTicks());
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            lock (_gate)
            {
                _allowance = Math.Min(MaxReport, _allowance + (PerSecond * Interval.TotalSeconds));
            }

            await QueueReport();
        }
    }

    /// <summary>Reports are sent one at a time.</summary>
    private Task QueueReport()
    {
        lock (_gate)
        {
            _sending = ReportAfterAsync(_sending);
            return _sending;
        }
    }

    private async Task ReportAfterAsync(Task previous)
    {
        // Yields, because the caller holds the gate.
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        _stopping.ThrowIfCancellationRequested();
        lock (_gate)
        {
            _report ??= Draw();
        }

        Keep();
        try
        {
            // With a key: one whose answer was lost is not told twice.
            if (_report is { } report && await cluster.ExecuteAsync(new AuditReport(report.Notes), new WriteOptions(IdempotencyKey: report.Key), _stopping)
                is CommandResult.Done or CommandResult.ResultUnavailable)
            {
                _report = null;
                Keep();
            }
        }
        catch (Exception error) when (error is NoQuorumException or OverloadedException or DiskFullException)
        {
            // It waits.
        }
    }

    private void Add(AuditNote note)
    {
        lock (_gate)
        {
            if (note is { Result: not Done, Context.Resource: { Length: > MaxRefusedResource } resource })
            {
                note = note with { Context = note.Context with { Resource = resource[..(MaxRefusedResource - 1)] + "…" } };
            }

            var context = note.Context with { Trace = "" };
            if (context is { Level: AccessLevels.Read, Operation: not Backup } && note.Result == Done)
            {
                if (note.AtMs - _readers.GetValueOrDefault(context) < ReadInterval.TotalMilliseconds)
                {
                    return;
                }

                if (_readers.Count >= MaxWaiting)
                {
                    _readers.Clear();
                }

                _readers[context] = note.AtMs;
            }

            if (!_waiting.ContainsKey((context, note.Result, note.Reason)) && _waiting.Count >= (note.Result == Done ? 2 * MaxWaiting : MaxWaiting))
            {
                // Who did what is never given up; there are only so many accounts and operations.
                var isKnown = note.Result == Done || context.Account.Length > 0;
                context = isKnown ? context with { Address = "", Resource = "" } : Others;
                note = note with { Context = context, Result = isKnown ? note.Result : "", Reason = null };
            }

            var key = (context, note.Result, note.Reason);
            _waiting[key] = _waiting.TryGetValue(key, out var alike) ? alike with { Count = alike.Count + note.Count } : note;
        }
    }

    /// <summary>As many notes as may be told now: first of what was done, then of what was refused, each from the oldest on.</summary>
    private Report? Draw()
    {
        lock (_gate)
        {
            var next = _waiting.OrderBy(pair => pair.Value.Result != Done).ThenBy(pair => pair.Value.AtMs).Take((int)_allowance).ToList();
            next.ForEach(pair => _waiting.Remove(pair.Key));
            _allowance -= next.Count;
            return next.Count == 0 ? null : new Report($"audit-{RandomNumberGenerator.GetHexString(32, lowercase: true)}", [.. next.Select(pair => pair.Value)]);
        }
    }

    /// <summary>Writes what waits to the disk.</summary>
    private void Keep()
    {
        using var writing = _fileGate.EnterScope();
        Unreported unreported;
        lock (_gate)
        {
            unreported = new(_report, [.. _waiting.Values]);
        }

        try
        {
            if (unreported.Report is not null || unreported.Waiting.Count > 0)
            {
                DurableFile.CreateDirectory(Path.GetDirectoryName(_file)!);
                DurableFile.Replace(_file, JsonSerializer.SerializeToUtf8Bytes(unreported));
                _isKept = true;
            }
            else if (_isKept)
            {
                Disk.Delete(_file);
                _isKept = false;
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or DataDirectoryException)
        {
            NotKept(logger, _file, error.Message);
        }
    }

    [LoggerMessage(3251, LogLevel.Warning, "Pending audit events cannot be saved to {File}: {Problem}")]
    private static partial void NotKept(ILogger logger, string file, string problem);

    /// <summary>Notes on their way into the log.</summary>
    private sealed record Report(string Key, List<AuditNote> Notes);

    private sealed record Unreported(Report? Report, List<AuditNote> Waiting);
}
