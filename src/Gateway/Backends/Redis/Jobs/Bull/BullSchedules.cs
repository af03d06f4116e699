using System.Security.Cryptography;
using System.Text;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Bull;

/// <summary>
/// The schedules of Bull and BullMQ. The score of a schedule is the due time of its next job, whose id is <c>repeat:key:time</c>.
/// Neither library records the last run. A worker creates the next job when it starts the current one, so that job's creation is
/// the last run.
/// </summary>
internal static class BullSchedules
{
    /// <summary>The newest completed and failed jobs of a queue that are searched for the last job of a schedule.</summary>
    private const int RecentJobs = 100;

    private static readonly string[] Settings = ["name", "pattern", "every", "tz"];
    private static readonly string[] NextJob = ["timestamp", "processedOn", "opts"];

    public static async Task<List<JobSchedule>> ReadAsync(IReadOnlyList<JobPlace> places)
    {
        var store = places[0].Queue.Store;
        var finished = places.Select(place => place.Queue).DistinctBy(queue => queue.Name)
            .SelectMany(queue => queue.Layout.Sets.Where(set => set.State is JobStates.Completed or JobStates.Failed)
                .Select(set => (Queue: queue.Name, Set: set)));
        var pages = await places[0].Queue.Reader.PagesAsync(
            [.. finished.Select(each => (each.Set, each.Set.Range(0, RecentJobs)))], abbreviates: false);
        var recent = finished.Zip(pages).SelectMany(each => each.Second.Entries.Select(entry => (each.First.Queue, Entry: entry)))
            .ToLookup(each => (each.Queue, each.Entry.Text[..(each.Entry.Text.LastIndexOf(':') + 1)]), each => each.Entry);
        var replies = await store.ReadEachAsync(places, place =>
        [
            JobFields.Command($"{place.Entry.Set.Key}:{place.Entry.Text}", Settings),
            JobFields.Command(place.Queue.Layout.Base + IdPrefixOf(place) + place.Entry.Score, NextJob),
        ]);
        return replies.ConvertAll(each => WithRuns(
            SettingsOf(each.Item, new(Settings, each.Replies[0])),
            each.Item,
            new(NextJob, each.Replies[1]),
            recent[(each.Item.Queue.Name, IdPrefixOf(each.Item))].MaxBy(entry => entry.Number)));
    }

    /// <summary>
    /// Bull and early versions of BullMQ have no hash: the key is <c>name:id:end:zone:cron</c>, or ends with an interval.
    /// </summary>
    private static JobSchedule SettingsOf(JobPlace place, JobFields stored)
    {
        var schedule = new JobSchedule(place.Queue.Name, JobData.Cut(place.Entry.Text, Job.ListedBytes)!, null, null, null);
        var parts = schedule.Id.Split(':');
        if (!stored.IsEmpty || parts.Length < 4)
        {
            return schedule with
            {
                Name = JobData.Cut(stored["name"], Job.ListedBytes),
                Cron = JobData.Cut(stored["pattern"], Job.ListedBytes),
                EveryMs = (long?)stored.Number("every"),
                TimeZone = JobData.Cut(stored["tz"], Job.ListedBytes),
            };
        }

        var name = NameAndIdOf(place).Name;
        schedule = schedule with { Name = name == "__default__" ? null : name };
        return JobData.NumberOf(parts[^1]) is { } every
            ? schedule with { EveryMs = (long)every }
            : schedule with { Cron = parts[^1], TimeZone = parts[^2] == "" ? null : parts[^2] };
    }

    private static (string Name, string Id) NameAndIdOf(JobPlace place)
    {
        var parts = place.Entry.Text.Split(':');
        var hasZone = place.Queue.Library.Name == JobLibraries.BullMq || JobData.NumberOf(parts[^1]) is null;
        var head = parts[..Math.Max(parts.Length - (hasZone ? 3 : 2), 1)];
        return (string.Join(':', head[..^1]), head[^1]);
    }

    private static string IdPrefixOf(JobPlace place)
    {
        if (place.Queue.Library.Name == JobLibraries.BullMq)
        {
            return $"repeat:{place.Entry.Text}:";
        }

        var (name, id) = NameAndIdOf(place);
        return $"repeat:{Md5($"{name}{id}:{Md5(place.Entry.Text)}")}:";
    }

    private static JobSchedule WithRuns(JobSchedule schedule, JobPlace place, JobFields next, JobEntry? last)
    {
        // The id of the next job cannot be derived from a key whose name or id contains colons, or from an early key of BullMQ.
        var isAmbiguous = place.Queue.Library.Name == JobLibraries.BullMq
            ? place.Entry.Text.Count(':') >= 4
            : NameAndIdOf(place) is { Id: not "", Name: { } name } && name.Contains(':');
        var hasNext = next.IsEmpty ? isAmbiguous : next["processedOn"] is null;
        var isFirst = !(JobData.Json(next.Bytes("opts")).Member("repeat").NumberOf("count") > 1);
        var startedAt = next.Time("processedOn") ?? (isFirst ? null : next.Time("timestamp"));
        var finishedAt = JobData.TimeOf(last?.Number);
        return schedule with
        {
            Library = place.Queue.Library.Name,
            NextRunAt = hasNext ? JobData.TimeOf(place.Entry.Number) : null,
            LastRunAt = startedAt ?? finishedAt,
            LastJob = last is null || finishedAt < startedAt ? null : new(schedule.Queue, last.Text) { State = last.Set.State },
        };
    }

    private static string Md5(string text) => Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(text)));
}
