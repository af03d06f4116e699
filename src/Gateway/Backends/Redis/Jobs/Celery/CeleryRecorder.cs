namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>
/// Adds failures to the index, from the hints of a <see cref="CeleryListener"/> and from scans of the results.
/// </summary>
internal sealed class CeleryRecorder(
    CeleryNames names, CeleryResults results, CeleryFailureIndex index, CeleryWorkers workers, CeleryRoutes routes)
{
    private const int MaxError = 500;
    private const int MaxTraceback = 8000;

    /// <summary>
    /// The lifetime of a failure that only an event has reported. It is Celery's default for results.
    /// </summary>
    public static readonly TimeSpan EventLifetime = TimeSpan.FromDays(1);

    /// <summary>The lifetime of the record of a result that never expires. Each scan renews it.</summary>
    private static readonly TimeSpan RenewedLifetime = TimeSpan.FromDays(30);

    private readonly Lock _newest = new();
    private DateTimeOffset _newestAt;

    /// <summary>
    /// Whether the newest result that was read has the members of <c>result_extended</c>; null before the first.
    /// </summary>
    public bool? IsExtended { get; private set; }

    /// <returns>The number of failures that no gateway had listed.</returns>
    public async Task<long> RecordAsync(IEnumerable<FailureHint> hints)
    {
        // An event has more facts than the announcement of the same result.
        var byId = hints.Where(hint => JobSite.IsUsable(hint.Id)).GroupBy(hint => hint.Id)
            .ToDictionary(alike => alike.Key, alike => alike.MaxBy(hint => hint.Failed.ValueKind)!);
        var senders = byId.Values.Select(hint => hint.Failed.TextOf("hostname")).OfType<string>().Distinct();
        if (senders.Any(name => workers.Current.Find(name)?.Queues is null))
        {
            await workers.ReadAsync();
        }

        var notes = new Dictionary<string, FailureNote>();
        await foreach (var (id, result) in results.ReadAsync([.. byId.Keys]))
        {
            if (result.HasFailed)
            {
                Observe(result);
                notes[id] = NoteOf(byId[id], result);
            }
        }

        foreach (var hint in byId.Values.Where(hint => hint.Failed.ValueKind == JsonValueKind.Object))
        {
            notes.TryAdd(hint.Id, NoteOf(hint, null));
        }

        return await index.AddAsync(notes.Values);
    }

    /// <summary>
    /// Reads one result of any status, so that a page can name a missing setting before the first failure.
    /// </summary>
    public async Task SampleAsync(string id)
    {
        await foreach (var (_, result) in results.ReadAsync([id]))
        {
            Observe(result);
        }
    }

    private static Dictionary<string, string> Present(params (string Name, string? Value)[] fields) =>
        fields.Where(field => field.Value is not null).ToDictionary(field => field.Name, field => field.Value!);

    /// <summary>An event has the exception as <c>ValueError('x')</c>, and a result as <c>ValueError: x</c>.</summary>
    private static string? ErrorOf(JsonElement failed)
    {
        // Celery 5.2 with billiard 4 prints only this wrapper.
        var printed = failed.TextOf("exception");
        if (printed == "ExceptionWithTraceback()")
        {
            return failed.TextOf("traceback")?.TrimEnd().Split('\n')[^1] ?? printed;
        }

        var open = printed?.IndexOf('(') ?? -1;
        if (open < 0 || printed![open..] is not ['(', '\'' or '"', .. var message, '\'' or '"', ')'])
        {
            return printed;
        }

        return $"{printed[..open]}: {message}";
    }

    /// <summary>Each scan reads the old results again, which say nothing about the present settings.</summary>
    private void Observe(CeleryResult result)
    {
        // Celery never extends the result of a chord.
        if (result.IsOfChord)
        {
            return;
        }

        lock (_newest)
        {
            var doneAt = result.DoneAt.GetValueOrDefault();
            if (doneAt >= _newestAt)
            {
                _newestAt = doneAt;
                IsExtended = result.IsExtended;
            }
        }
    }

    /// <param name="result">Null if only an event has reported the failure.</param>
    private FailureNote NoteOf(FailureHint hint, CeleryResult? result)
    {
        var roster = workers.Current;
        var worker = result?["worker"].AsText() ?? hint.Failed.TextOf("hostname");
        var (queue, evidence) = routes.QueueOf(result?["queue"].AsText() ?? hint.SentTo, roster.Find(worker)?.Queues);

        // A result has its own name, arguments and traceback. The record copies only what the result lacks.
        var received = result?.IsExtended == true ? default : hint.Received;
        var failed = result is null ? hint.Failed : default;
        var label = JobData.Cut(received.TextOf("name"), Job.ListedBytes);
        var fields = Present(
            ("backend", result is null ? null : names.Backend),
            ("worker", result?["worker"].AsText() is null ? JobData.Cut(worker, Job.ListedBytes) : null),
            ("seen", roster.Find(worker) is not null || hint.Failed.ValueKind == JsonValueKind.Object ? "1" : null),
            (roster.Registered(label) is null ? "label" : "name", label),
            ("error", JobData.Cut(ErrorOf(failed), MaxError)));

        // The end of a Python traceback has the cause.
        var traceback = failed.TextOf("traceback");
        var texts = Present(
            ("args", received.TextOf("args")),
            ("kwargs", received.TextOf("kwargs")),
            ("traceback", traceback?.Length > MaxTraceback ? "…" + traceback[^MaxTraceback..] : traceback));

        // A result without a time gets a constant one, so that each scan finds the same failure.
        var at = result is null ? JobData.TimeOf(failed.NumberOf("timestamp")) : result.DoneAt;
        var lifetime = result is null ? EventLifetime : result.Lifetime ?? RenewedLifetime;
        var atMs = at?.ToUnixTimeMilliseconds() ?? 0;
        return new(hint.Id, atMs, queue, (int)evidence, (long)lifetime.TotalSeconds, fields, texts);
    }
}
