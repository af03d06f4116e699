namespace Quorate.Dashboard.Model;

/// <summary>One of the main figures of an attached system.</summary>
/// <param name="Value">Null if it is not known.</param>
/// <param name="Query">Selects the archived series whose sum is the figure's history; null if there are none.</param>
internal sealed record SystemFigure(string Id, double? Value, Func<double?, string> Write, string? Query = null, string? Note = null)
{
    /// <summary>The value at which the system rejects writes or evicts keys.</summary>
    public double? Limit { get; init; }

    /// <summary>Selects the lines of the query that count.</summary>
    public Func<SeriesLine, bool> Includes { get; init; } = _ => true;

    /// <param name="load">The requests per second that this gateway sends.</param>
    public static IEnumerable<SystemFigure> Of(
        SystemView system, IReadOnlyList<SystemMember> members, IReadOnlyList<SystemQueue> queues, double? load, Text text)
    {
        var jobs = queues.Where(queue => queue.Jobs is not null).ToList();
        var operations = Sum(members, member => member.Statistics?.OperationsPerSecond);
        if (system.Kind == "kafka")
        {
            yield return new("writes", Sum(queues, queue => queue.WritesPerSecond), Format.PerSecond, Select("write_rate"));
            yield return new("backlog", Sum(queues, queue => queue.Backlog), Count, Select("backlog"));
            yield return new("depth", Sum(queues, queue => queue.Depth), Count, Select("depth"));
        }
        else if (system.Kind == "etcd")
        {
            yield return new("size", members.Max(member => member.Bytes), Bytes);
            yield return new("locks", system.Rows.GetValueOrDefault(SystemFacets.Locks), Count);
        }
        else if (jobs.Count > 0)
        {
            var age = system.ReadAt - jobs.Min(queue => queue.OldestAt);
            var isBound = jobs.Exists(queue => queue is { OldestAt: null, Jobs.Ready: not 0 } or { Jobs.Reserved: > 0 });
            var waited = isBound ? text["Lag.MoreThan", text.Duration(age)] : text.Duration(age);
            var oldest = age > TimeSpan.Zero ? text["Home.Oldest", waited] : null;
            var waiting = Sum(jobs, queue => queue.Jobs!.Ready + (queue.Jobs.Reserved ?? 0));
            yield return new("waiting", waiting, Count, SelectJobs(JobStates.Ready), oldest);
            yield return new("failed", Sum(jobs, queue => queue.Jobs!.Failed), Count, SelectJobs(JobStates.Failed));
        }
        else
        {
            yield return new("depth", Sum(queues, queue => queue.Depth), Count, Select("depth"));
        }

        // The remaining figures describe the servers, which an account with a part of the system cannot read.
        if (system.Address == "")
        {
            yield break;
        }

        if (system.Kind == "redis")
        {
            if (jobs.Count == 0)
            {
                yield return new("operations", operations, Format.PerSecond, Select("server_operations_per_second"));
            }

            var primaries = members.Where(member => member.Type == "primary").ToList();
            var isLimited = primaries.Count > 0 && primaries.TrueForAll(member => member.Statistics?.MaxMemoryBytes is not null);
            var limit = isLimited ? Sum(primaries, member => member.Statistics!.MaxMemoryBytes) : null;
            var memory = primaries.Count == 0 ? null : Sum(primaries, member => member.Bytes);
            yield return new("memory", memory, Bytes, Select("server_memory_bytes"), isLimited ? text["Home.Of", Bytes(limit)] : null)
            {
                Limit = limit,
                Includes = line => primaries.Exists(member => member.Name == line.Labels.GetValueOrDefault("server")),
            };
        }

        // Redis counts each command of a pipeline and of a script, so its total is not comparable in every case.
        var total = system.Kind == "redis" && operations >= load ? text["Home.OfAll", Format.Number(operations, 0)] : text["Home.Requests"];
        yield return new("load", load, Format.PerSecond, Select("commands_total"), total);

        string Select(string metric) => PastQuery.Selector($"quorate_system_{metric}", ("system", system.Name));

        string SelectJobs(string state) => PastQuery.Selector(JobCharts.Jobs, ("state", state), ("system", system.Name));
    }

    public List<Sample> Samples(SeriesView archived) =>
    [
        .. archived.Lines.Where(Includes).SelectMany(line => line.Points).GroupBy(point => point.At).OrderBy(points => points.Key)
            .Select(points => new Sample(points.Key, points.Sum(point => point.Mean))),
    ];

    private static string Count(double? value) => Format.Number((long?)value);

    private static string Bytes(double? value) => Format.Bytes((long?)value);

    /// <returns>Null if there are rows, and none has a value.</returns>
    private static double? Sum<TRow>(IReadOnlyList<TRow> rows, Func<TRow, double?> read) =>
        rows.Count > 0 && rows.All(row => read(row) is null) ? null : rows.Sum(read);
}
