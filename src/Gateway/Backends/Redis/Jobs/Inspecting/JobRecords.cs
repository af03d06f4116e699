using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

/// <summary>Collects what a library records about one job beyond its current state, and each limit that was reached.</summary>
internal sealed class JobRecords(JobStore store)
{
    public const int MaxRelatives = 200;
    public const int MaxAttempts = 100;

    /// <summary>The bytes that are read of one list, or of one field of a hash.</summary>
    public const int MaxBytes = 1 << 20;

    private const int MaxElements = 1000;
    private const int MaxText = 16 << 10;

    private readonly List<SystemGap> _gaps = [];

    public List<string>? Logs { get; set; }

    public byte[]? Result { get; set; }

    /// <summary>Oldest first.</summary>
    public List<JobAttempt> Attempts { get; } = [];

    public List<JobLink> Parents { get; } = [];

    public List<JobLink> Children { get; } = [];

    public static async Task<JobView> ViewOfAsync(JobQueue queue, Job job)
    {
        var records = new JobRecords(queue.Store);
        try
        {
            await (job.IsUnknown || job.IsInOtherQueue ? Task.CompletedTask : queue.Library.Inspector.DescribeAsync(queue, job, records));
        }
        catch (SystemFailure failure)
        {
            records._gaps.Add(failure.Gap);
        }

        if (records.Attempts is [] && job.Error is { } error)
        {
            records.Attempts.Add(new(job.FinishedAt, error, job.StackTrace));
        }

        return records.AddTo(job.ViewOf(Job.ShownBytes, queue.ActionsOf(job.State)));
    }

    public void AddGap(string part, string why) => _gaps.Add(new(part, why));

    public void Limit(string part, long shown, long total)
    {
        if (shown < total)
        {
            _gaps.Add(new(part, string.Create(CultureInfo.InvariantCulture, $"Only {shown:N0} of {total:N0} are shown.")));
        }
    }

    /// <returns>Null if the field is missing or too large.</returns>
    public async Task<byte[]?> FieldAsync(string part, string key, string field)
    {
        var length = (long?)(await store.ReadAsync([["HSTRLEN", key, field]]))[0] ?? 0;
        if (length > MaxBytes)
        {
            _gaps.Add(
                new(part, string.Create(CultureInfo.InvariantCulture, $"The value has {length:N0} bytes. The limit is 1 MiB.")));
        }

        return length is 0 or > MaxBytes ? null : (byte[]?)(await store.ReadAsync([["HGET", key, field]]))[0];
    }

    /// <summary>Reads the end of a list.</summary>
    public async Task<List<RedisResult>> TailAsync(string part, string key)
    {
        var length = (long?)(await store.ReadAsync([["LLEN", key]]))[0] ?? 0;
        var rows = length == 0 ? [] : (await store.PagesAsync([new(RedisRange.ListFromEnd, key, "0", MaxElements)]))[0].Rows;
        Limit(part, rows.Count, length);
        return [.. rows.Select(row => row[0]).Reverse()];
    }

    private JobView AddTo(JobView view)
    {
        Limit("Failed attempts", MaxAttempts, Attempts.Count);
        var attempts = Attempts.TakeLast(MaxAttempts).ToList();
        if (attempts.SelectMany(each => new[] { each.Error, each.StackTrace }).Concat(Logs ?? [])
            .Any(text => text?.Length > MaxText))
        {
            _gaps.Add(new("Logs and failed attempts", "Text is cut after 16,384 characters."));
        }

        return view with
        {
            Logs = Logs?.ConvertAll(line => JobData.Cut(line, MaxText)!),
            Result = Result is null ? null : Job.ValueOf(Result, Job.ShownBytes),
            FailedAttempts = attempts.ConvertAll(
                each => new JobAttempt(each.At, JobData.Cut(each.Error, MaxText)!, JobData.Cut(each.StackTrace, MaxText))),
            Parents = Parents,
            Children = Children,
            Gaps = _gaps is [] ? null : _gaps,
        };
    }
}
