using System.Security.Cryptography;
using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using Quorate.Gateway.Backends.Redis.Jobs.Sidekiq;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>A decoded job. Its arguments stay bytes: no type name or pickle is ever interpreted.</summary>
internal sealed record Job(JobEntry Entry, string Id)
{
    public const int ListedBytes = 1 << 10;
    public const int ShownBytes = 256 << 10;

    public const string UnknownPrefix = "unknown-";

    public const string UnknownFormat =
        "The job does not have a format that the gateway knows. It can only be deleted.";

    public const string ProgressDetail = "progress";

    private const string OptionsDetail = "options";

    private readonly byte[] _arguments = [];

    public string State { get; init; } = Entry.Set.State;

    /// <summary>The queue of a job in a shared set.</summary>
    public string? Queue { get; init; }

    public string? Name { get; init; }

    /// <summary>Each read decompresses them again, because a batch of jobs can be a thousand times larger then.</summary>
    public byte[] Arguments
    {
        get => Decompress?.Invoke(_arguments) ?? _arguments;
        init => _arguments = value;
    }

    /// <summary>Returns null if the stored arguments are not compressed after all.</summary>
    public Func<byte[], byte[]?>? Decompress { get; init; }

    /// <summary>The stored size of arguments of which only the beginning was read.</summary>
    public long? CutBytes { get; init; }

    /// <summary>The settings that the producer gave the job, in the library's terms.</summary>
    public Dictionary<string, JsonElement> Options { get; init; } = [];

    /// <summary>The job's real state, if it has ended or a reused id has left this entry behind.</summary>
    public string? CurrentState { get; init; }

    /// <summary>Whether a job of another queue has reused the id. The keys of that id are not part of this queue.</summary>
    public bool IsInOtherQueue { get; init; }

    /// <summary>Changes when the job gains a dependent or a successor, which an earlier preview has not named.</summary>
    public string? Ties { get; init; }

    public string? DeduplicationId { get; init; }

    /// <summary>Whether a BullMQ job has unfinished children.</summary>
    public bool HasChildren { get; init; }

    /// <summary>The jobs that a deletion of this job also deletes; null for any other action.</summary>
    public JobFlow? Flow { get; init; }

    /// <summary>The number of jobs that an action on this job changes.</summary>
    public int Weight => 1 + (Flow?.Descendants.Count ?? 0);

    public double? Attempts { get; init; }

    public double? MaxAttempts { get; init; }

    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>When the job last became ready.</summary>
    public DateTimeOffset? ReadyAt { get; init; }

    /// <summary>
    /// If a worker has put the job back without a failure: when the job first became ready. <see cref="ReadyAt"/> is then
    /// when the worker took it, which is right only for a job that has postponed itself.
    /// </summary>
    public DateTimeOffset? ReturnedSince { get; init; }

    public DateTimeOffset? RunAt { get; init; }

    public DateTimeOffset? StartedAt { get; init; }

    public DateTimeOffset? FinishedAt { get; init; }

    public string? Error { get; init; }

    public string? StackTrace { get; init; }

    /// <summary>Null unless an attempt has failed, and the library will retry the job. Every depth has it.</summary>
    public FailingJob? Failing { get; init; }

    public (string Name, string? Value)[] Details { get; init; } = [];

    /// <summary>The key of the parent of a BullMQ job.</summary>
    public string? ParentKey { get; init; }

    /// <summary>Whether <see cref="ParentKey"/> is in another queue. A queue's keys have one prefix.</summary>
    public bool HasForeignParent =>
        ParentKey?.StartsWith(Entry.Set.Key[..(Entry.Set.Key.LastIndexOf(':') + 1)], StringComparison.Ordinal) == false;

    /// <summary>Whether the entry does not have its library's format. Such a job is shown as data, and can only be deleted.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>Why this failed job cannot be retried, although others of its library can; otherwise null.</summary>
    public string? WhyNoRetry { get; init; }

    /// <summary>Why a retry could run the wrong work; otherwise null.</summary>
    public string? RetryWarning { get; init; }

    /// <summary>The bytes that a retry sends to Redis beside the entry.</summary>
    public int CopiedBytes { get; init; }

    /// <summary>What the library's script needs to know about the job.</summary>
    public string Hint { get; init; } = "";

    public long Size => Entry.Member.Length + _arguments.Length + (Error?.Length ?? 0) + (StackTrace?.Length ?? 0);

    /// <summary>The beginning of the error, which defines its group.</summary>
    public string Headline => HeadlineOf(Error);

    public string? ErrorGroup => HasFailed ? ErrorPattern.GroupOf(Headline) : null;

    /// <summary>The headline without its numbers, ids and addresses.</summary>
    public string Pattern => ErrorPattern.TitleOf(ErrorPattern.Of(Error));

    /// <summary>A headline has no line break, so the id of a pattern never equals the id of a headline.</summary>
    public string? PatternGroup => HasFailed ? ErrorPattern.GroupOf($"pattern\n{Pattern}") : null;

    private bool HasFailed => Error is not null || State is JobStates.Failed or JobStates.Retrying;

    /// <returns>Null unless the job waits for a retry, or is running one.</returns>
    public FailingJob? AsRetried()
    {
        if (Failing is null || State is JobStates.Failed or JobStates.Completed)
        {
            return null;
        }

        return Failing with { State = State, Error = Error is null ? Failing.Error : Headline };
    }

    public static string HeadlineOf(string? error) => ErrorPattern.TitleOf(ErrorPattern.HeadlineOf(error));

    /// <summary>An entry that should contain a job, and has another format.</summary>
    public static Job Unknown(JobEntry entry) => new(entry, $"{UnknownPrefix}{entry.Fingerprint:x16}") { Arguments = entry.Member, IsUnknown = true };

    /// <summary>An id whose job has expired, or was removed while it was read.</summary>
    public static Job Missing(JobEntry entry, string id) => new(entry, id) { Details = [("data", "missing")] };

    /// <summary>The ids of the jobs of its <see cref="Flow"/> that are in one queue.</summary>
    public IEnumerable<string> DescendantsIn(JobQueue queue) =>
        Flow?.Descendants.Where(entry => entry.Set.Queue == queue.Name).Select(entry => entry.Text) ?? [];

    public bool Allows(string action) => ObstacleTo(action) is null;

    /// <summary>Why the job's own data prevents an action; otherwise null.</summary>
    public string? ObstacleTo(string action) => action switch
    {
        SystemActions.DeleteJobs => null,
        _ when IsUnknown => UnknownFormat,
        SystemActions.RetryJobs => WhyNoRetry,
        _ => null,
    };

    /// <summary>The text that all jobs of one of this job's groups have in common.</summary>
    public string TitleOf(string? errorGroup) => errorGroup == PatternGroup ? Pattern : Headline;

    public bool Matches(JobFilter filter) =>
        (filter.ErrorGroup is null || filter.ErrorGroup == ErrorGroup || filter.ErrorGroup == PatternGroup)
        && (filter.Text is not { } text || Contains(text));

    /// <summary>Cuts data between two characters.</summary>
    public static JobValue ValueOf(byte[] data, int maxBytes)
    {
        var end = Math.Min(data.Length, maxBytes);
        while (end < data.Length && end > maxBytes - 3 && (data[end] & 0xC0) == 0x80)
        {
            end--;
        }

        var (value, encoding) = Inspection.Decode(data.AsSpan(0, end));
        return new(value, encoding, data.Length, IsTruncated: end < data.Length);
    }

    public JobView ViewOf(int maxBytes, string[] actions)
    {
        var data = Arguments;
        var arguments = ValueOf(data, maxBytes);
        var isCut = Entry.Cuts is not null || (Decompress is not null && data.Length >= JobData.MaxInflated);
        (string Name, string? Value)[] details =
            [.. Details, (OptionsDetail, Options.Count == 0 ? null : IJobEditor.Json(Options))];
        var trace = maxBytes == ListedBytes ? null : StackTrace;
        return new(Id, CurrentState ?? State, JobData.Cut(Name, ListedBytes), arguments.Value, arguments.Encoding, CutBytes ?? data.Length)
        {
            IsTruncated = isCut || arguments.IsTruncated || Error?.Length > maxBytes || trace?.Length > maxBytes,
            UnwrappedArguments = ActiveJobArguments.Unwrap(data) is { } unwrapped ? ValueOf(unwrapped, maxBytes) : null,
            Attempts = (int?)Attempts,
            MaxAttempts = (int?)MaxAttempts,
            CreatedAt = CreatedAt,
            RunAt = State is JobStates.Delayed or JobStates.Retrying or JobStates.Reserved ? RunAt : null,
            StartedAt = StartedAt,
            FinishedAt = FinishedAt,
            Error = JobData.Cut(Error, maxBytes),
            ErrorGroup = ErrorGroup,
            StackTrace = JobData.Cut(trace, maxBytes),
            Details = details.Where(each => !string.IsNullOrEmpty(each.Value))
                .ToDictionary(each => each.Name, each => JobData.Cut(each.Value, maxBytes)!),
            Actions = CurrentState is null ? Array.FindAll(actions, Allows) : [],
        };
    }

    private bool Contains(string text)
    {
        // A match would confirm the name of a queue that the caller may not read.
        var details = Details.Where(each => each.Name != JobScope.ParentDetail || !HasForeignParent);
        string?[] texts = [Id, Name, Error, .. details.Select(each => each.Value)];
        var arguments = Arguments;
        return texts.Any(each => TextFilter.IsIn(text, each))
            || TextFilter.IsIn(text, arguments) || TextFilter.IsIn(text, ActiveJobArguments.Unwrap(arguments));
    }
}
