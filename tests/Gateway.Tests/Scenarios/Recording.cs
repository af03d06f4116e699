using System.Text.Json;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Recorder;

namespace Quorate.Gateway.Tests.Scenarios;

/// <summary>What really happened in a scenario. tests/Scenarios/README.md describes the members.</summary>
internal sealed record Truth(
    string Library, double Start, double End, Truth.Outage[] Outages, Dictionary<string, long[][]> Work, Truth.Override? Needs)
{
    /// <summary>The jobs or records that the application added and finished within a period.</summary>
    public (long Added, long Succeeded) WorkOf(string name, double from, double until)
    {
        var within = Work.GetValueOrDefault(name, []).Where(each => each[0] >= from && each[0] + 5 <= until).ToList();
        return (within.Sum(each => each[1]), within.Sum(each => each[2]));
    }

    internal sealed record Outage(string Object, double From, double? Until, string[] Rules, double WithinSeconds)
    {
        public bool IsReportedBy(HealthProblem problem) =>
            Rules.Contains(problem.Kind) && (Object == "" || problem.Target.Name == Object);
    }

    internal sealed record Override(string Rule, string Object, long ForMs);
}

/// <summary>A recorded scenario, moved in time so that its middle is at a given moment.</summary>
internal sealed class Recording
{
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "recordings");

    private readonly List<RecordedPoll> _polls;
    private readonly long _shift;

    private Recording(string name, DateTimeOffset middle)
    {
        Name = name;
        var truth = File.ReadAllText(Path.Combine(Folder, name + ".json"));
        Truth = JsonSerializer.Deserialize<Truth>(truth, JsonSerializerOptions.Web)!;
        _shift = middle.ToUnixTimeSeconds() - (long)((Truth.Start + Truth.End) / 2);
        _polls = RecordedPoll.Read(Path.Combine(Folder, name + RecordedPoll.Extension), _shift);
    }

    public static long Bytes => new DirectoryInfo(Folder).GetFiles().Sum(file => file.Length);

    public string Name { get; }

    public Truth Truth { get; }

    public static List<Recording> All(DateTimeOffset middle) =>
    [
        .. Directory.GetFiles(Folder, "*.json").Order()
            .Select(path => new Recording(Path.GetFileNameWithoutExtension(path), middle)),
    ];

    /// <summary>Converts a time of the replay to one of the truth.</summary>
    public double TimeOf(DateTimeOffset now) => now.ToUnixTimeSeconds() - _shift;

    public bool Covers(DateTimeOffset now) => now >= _polls[0].At && now <= _polls[^1].At;

    /// <summary>A replayed poll waits for the next recorded one, so that it has the right time.</summary>
    public bool HasPoll(DateTimeOffset from, DateTimeOffset until) =>
        _polls.Exists(poll => poll.At >= from && poll.At <= until);

    /// <summary>Returns the latest poll; null if it failed.</summary>
    public Reading? Read(DateTimeOffset now)
    {
        var poll = _polls.FindLast(each => each.At <= now)!;
        return poll.Failure is null ? poll.ToReading() : null;
    }
}
