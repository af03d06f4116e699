using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>Reads the jobs that a preview of <c>delete-jobs</c> has selected, with everything that it removes.</summary>
internal sealed class JobExport(JobCatalog catalog, JobWriter writer, JobPreviews previews) : IJobExport
{
    private const int JobsPerRequest = 50;
    private const int ElementsPerRequest = 2000;

    private static readonly SystemGap Unreadable = new(
        "Parents and children", "Some are in queues that you may not read.", IsDenied: true);

    public async Task<IAsyncEnumerable<JobView>> OpenAsync(
        string name, string preview, JobFilter filter, Func<string, bool> mayRead, CancellationToken cancel)
    {
        await catalog.OpenAsync(name);
        var queue = catalog.Find(name)
            ?? throw new RefusedRequestException(new(ApiProblems.NotFound, $"No job library has a queue '{name}' in this system."));
        var selection = JobSelection.Parse(preview);
        JobRequests.RequireFailed(filter.FailedSince, selection.States);
        JobSet[] sets = [.. selection.States.Distinct().SelectMany(queue.SetsOf).Where(set => set.Kind != JobSetKind.Hash)];
        await writer.PrimaryAsync(queue);
        var stamps = selection.Stamps ?? previews.Find(queue, SystemActions.DeleteJobs, selection)?.Stamps;
        var census = new JobCensus(queue, SystemActions.DeleteJobs, filter with { State = selection.States[0] }, writer);
        return ReadAsync(queue, sets, filter.FailedSince, FindStampsAsync, mayRead, cancel);

        async Task<long[]> FindStampsAsync() => stamps ?? await previews.RecoverAsync(census, selection, cancel);
    }

    private static JobRecordItem ItemOf(string key, string type, string? name, byte[] value) => Utf8.IsValid(value)
        ? new(key, type, name, Encoding.UTF8.GetString(value), RecordEncodings.Text)
        : new(key, type, name, Convert.ToBase64String(value), RecordEncodings.Base64);

    private static IEnumerable<JobRecordItem> ItemsOf(string key, string type, RedisResult[] row) => type switch
    {
        SystemKeyTypes.Stream =>
            RedisServers.Items(row[1]).Chunk(2).Select(pair => ItemOf(key, type, $"{row[0]} {pair[0]}", (byte[])pair[1]!)),
        SystemKeyTypes.Hash => [ItemOf(key, type, $"{row[0]}", (byte[])row[1]!)],
        _ => [ItemOf(key, type, row.ElementAtOrDefault(1)?.ToString(), (byte[])row[0]!)],
    };

    /// <summary>Reads every element of the keys of some jobs.</summary>
    private static async Task<ILookup<string, JobRecordItem>> RecordsAsync(JobQueue queue, IEnumerable<Job> jobs)
    {
        var items = new List<JobRecordItem>();
        var open = jobs.SelectMany(job => queue.Library.Inspector.KeysOf(queue, job)).Distinct()
            .Select(each => (each.Key, each.Type, From: "0")).ToList();
        while (open is not [])
        {
            var pages = await queue.Store.PagesAsync(
                open.ConvertAll(each => RedisRange.Of(each.Type, each.Key, each.From, ElementsPerRequest)));
            foreach (var ((key, type, _), page) in open.Zip(pages))
            {
                items.AddRange(page.Rows.SelectMany(row => ItemsOf(key, type, row)));
            }

            open = [.. open.Zip(pages).Where(each => each.Second.Next is not null).Select(each => each.First with { From = each.Second.Next! })];
        }

        return items.ToLookup(item => item.Key);
    }

    private static async IAsyncEnumerable<JobView> LinesAsync(JobQueue queue, List<JobEntry> entries, Func<string, bool> mayRead)
    {
        var inspector = queue.Library.Inspector;
        for (var done = 0; done < entries.Count;)
        {
            var some = await queue.Reader.FitAsync(
                [.. entries.Skip(done).Take(queue.Library.HasIds ? JobsPerRequest : entries.Count)], JobDepth.Full);
            var jobs = await queue.Library.ReadAsync(some, JobDepth.Full);
            var records = await RecordsAsync(queue, jobs.Where(job => !job.IsUnknown));
            done += some.Count;
            foreach (var job in jobs)
            {
                var entry = job.Entry;
                var stored = inspector.KeysOf(queue, job).SelectMany(each => records[each.Key]).ToList();
                var hidden = stored.RemoveAll(item => inspector.QueueNamedBy(queue, job, item) is { } other && !mayRead(other));
                if (!queue.Library.HasIds && !Utf8.IsValid(entry.Member))
                {
                    stored.Add(ItemOf(entry.Set.Key, entry.Score == "" ? SystemKeyTypes.List : SystemKeyTypes.SortedSet, null, entry.Member));
                }

                yield return job.ViewOf(int.MaxValue, []) with
                {
                    Entry = queue.Library.HasIds ? null : entry.Text,
                    Record = stored is [] ? null : stored,
                    Gaps = hidden > 0 ? [Unreadable] : null,
                };
            }
        }
    }

    private async IAsyncEnumerable<JobView> ReadAsync(
        JobQueue queue, JobSet[] sets, DateTimeOffset? failedSince, Func<Task<long[]>> findStamps,
        Func<string, bool> mayRead, [EnumeratorCancellation] CancellationToken cancel)
    {
        var claims = new JobClaims(await findStamps());
        var script = new JobScript(queue, SystemActions.DeleteJobs, writer);
        var primary = queue.Store.Primary.Address;
        var walk = new JobWalk(queue.Reader, sets, JobDepth.Brief) { FailedSince = failedSince };
        while (!walk.IsDone && claims.Left > 0)
        {
            var recent = (await script.NextAsync(walk)).FindAll(job => queue.HasFailedSince(job, failedSince));
            var jobs = recent.FindAll(claims.Take);
            await foreach (var line in LinesAsync(queue, jobs.ConvertAll(job => job.Entry), mayRead))
            {
                cancel.ThrowIfCancellationRequested();
                yield return line;
            }

            foreach (var children in jobs.SelectMany(job => job.Flow?.Descendants ?? []).GroupBy(entry => entry.Set.Queue))
            {
                var isReadable = mayRead(children.Key);
                await foreach (var line in LinesAsync(queue, [.. children], mayRead))
                {
                    yield return isReadable ? line with { Queue = children.Key }
                        : new("", line.State, null, JsonElement.Parse("null"), RecordEncodings.Json, 0) { Gaps = [Unreadable] };
                }
            }
        }

        // A job that is missing from a former primary can still be on the current one.
        await writer.ConfirmAsync(queue, primary);
    }
}
