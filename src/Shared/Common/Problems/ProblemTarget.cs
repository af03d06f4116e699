using Quorate.Common.Nodes;

namespace Quorate.Common.Problems;

/// <summary>
/// The object that a health problem concerns, with its subject and its place in the lists. This is the only type that
/// knows the forms of a subject.
/// </summary>
/// <param name="Subject">Identifies the object in alerts, silences and stored records.</param>
/// <param name="System">The attached system, or <see cref="SystemView.Own"/>.</param>
/// <param name="Name">The object's name within its system; null for a whole system or cluster.</param>
internal sealed record ProblemTarget(string? Subject, string System = SystemView.Own, string? Name = null)
{
    /// <summary>The aspects of an attached system that have an alert of their own.</summary>
    public const string Writes = "writes", Evictions = SystemCauses.Evictions;

    /// <inheritdoc cref="NodeRows.Log"/>
    public const string Log = NodeRows.Log;

    /// <summary>What a read replica reads.</summary>
    public const string Documents = "documents";

    public static readonly ProblemTarget WholeCluster = new(Subject: null);

    /// <summary>The labels that name the object of a series, most specific first.</summary>
    private static readonly string[] NameLabels =
    [
        "reader", "source", "queue", "lock", "node", "member", "follower", "to", "task_queue", "workflow", "election",
        "procedure", "link",
    ];

    /// <summary>The topic or stream that a reader reads.</summary>
    public string? Source { get; private init; }

    /// <summary><see cref="Writes"/>, <see cref="Evictions"/> or null.</summary>
    public string? Aspect { get; private init; }

    /// <summary>The name of a custom rule.</summary>
    public string? Rule { get; private init; }

    /// <summary>The series that a custom rule matched.</summary>
    public SeriesSelector? Series { get; private init; }

    /// <summary>One of <see cref="ProblemKinds"/>. <see cref="For"/> sets it, together with the facet and the row.</summary>
    public string? Kind { get; private init; }

    /// <summary>One of <see cref="SystemFacets"/>; null if the problem concerns none of the lists.</summary>
    public string? Facet { get; private init; }

    /// <summary>The id of the affected row; null if the problem concerns no single row.</summary>
    public string? Row { get; private init; }

    public bool IsAttached => System != SystemView.Own;

    /// <summary>The row of <see cref="Source"/> in the list of queues.</summary>
    public string? SourceRow => Source is null || !IsAttached ? null : $"{System}/{Source}";

    /// <summary>The series that shows the problem's history; null if there is none.</summary>
    public string? Chart => Series?.Text ?? ProblemKindInfo.Of(Kind ?? "").Series?.Split('{', ',', '}') switch
    {
        [var metric, .. var labels] => new SeriesSelector(metric, labels.Where(label => label != "").Select(ValueOf)).Text,
        _ => null,
    };

    /// <summary>The series of the job queue's jobs in one state.</summary>
    public string ChartOfJobs(string state) =>
        new SeriesSelector("quorate_system_jobs", [new("system", System), new("source", Name ?? ""), new("state", state)]).Text;

    /// <summary>An object of the Quorate cluster or of the gateway.</summary>
    public static ProblemTarget Named(string? name) => new(name, Name: name);

    public static ProblemTarget OfSystem(string system, string? aspect = null) =>
        new(aspect is null ? system : $"{system}/{aspect}", system) { Aspect = aspect };

    /// <summary>An attached system, as one gateway sees it.</summary>
    public static ProblemTarget OfGateway(string system, string gateway) => new($"{system}/{gateway}", system, gateway);

    /// <summary>A row of an attached system.</summary>
    public static ProblemTarget Of(SystemRow row) => new(row.Id, row.System, row.Name) { Source = (row as SystemLag)?.Reads };

    public static ProblemTarget OfReader(string system, string name, string source) =>
        new($"{system}/{name}/{Uri.EscapeDataString(source)}", system, name) { Source = source };

    public static ProblemTarget Of(string rule, SeriesSelector series)
    {
        var labels = series.Labels;
        var name = NameLabels.Select(label => labels.GetValueOrDefault(label)).FirstOrDefault(value => value is not null);
        return new($"{rule} {series.Text}", labels.GetValueOrDefault("system", SystemView.Own), name)
        {
            Source = labels.ContainsKey("reader") ? labels.GetValueOrDefault("source") : null,
            Rule = rule,
            Series = series,
        };
    }

    public static ProblemTarget Of(string kind, string? subject, string? facet, ProblemObject named) =>
        new(subject, named.System, named.Name)
        {
            Kind = kind,
            Facet = facet,
            Row = named.Row,
            Source = named.Reads,
            Aspect = named.Aspect,
            Rule = named.Rule,
            Series = named.Metric is null ? null : new(named.Metric, named.Labels ?? new Dictionary<string, string>()),
        };

    /// <summary>
    /// Resolves a subject that stands alone: in a silence, an override or a note. A problem has its object instead.
    /// </summary>
    public static ProblemTarget OfSubject(string kind, string? subject)
    {
        var info = ProblemKindInfo.Of(kind);
        if (info.About == ObjectKind.Series)
        {
            var words = subject?.Split(' ', 2);
            var series = SeriesSelector.Parse(words?.ElementAtOrDefault(1) ?? "");
            var custom = series is null ? new(subject) { Rule = words?[0] } : Of(words![0], series) with { Subject = subject };
            return custom.For(kind);
        }

        var target = (info.About, info.IsAttached ? subject?.Split('/') : null) switch
        {
            (_, [var system]) => OfSystem(system),
            (ObjectKind.System, [var system, (Writes or Evictions) and var aspect]) => OfSystem(system, aspect),
            (ObjectKind.Reader, [var system, .. { Length: > 0 } reader, var source]) =>
                new(subject, system, string.Join('/', reader)) { Source = Uri.UnescapeDataString(source) },
            (_, [var system, .. var name]) => new(subject, system, string.Join('/', name)),
            _ => Named(subject),
        };
        return target.For(kind);
    }

    /// <summary>Adds the list and the row that a problem of this kind marks.</summary>
    public ProblemTarget For(string kind)
    {
        var info = ProblemKindInfo.Of(kind);
        (string? facet, string? name) = info.About switch
        {
            ObjectKind.Series => PlaceOfSeries(),
            ObjectKind.Log => (info.Facet, Log),
            ObjectKind.System when Aspect == Evictions => (SystemFacets.Members, null),
            ObjectKind.Replica => (info.Facet, ReaderOf(Documents)),
            ObjectKind.Reader => (info.Facet, ReaderOf(Source)),
            ObjectKind.Node or ObjectKind.Member or ObjectKind.Queue or ObjectKind.Lock or ObjectKind.Conflict
                or ObjectKind.JobQueue => (info.Facet, Name),
            _ => (info.Facet, null),
        };
        var row = name is null ? null : $"{System}/{name}";
        if (kind == ProblemKinds.ElectionVacant && Name is not null)
        {
            row = SystemElection.IdOf(Name);
        }

        return this with { Kind = kind, Facet = facet, Row = row };
    }

    /// <summary>The form in the API. Call it on a result of <see cref="For"/>.</summary>
    public ProblemObject ToObject()
    {
        var type = Subject is null ? ProblemObjectTypes.Cluster : ProblemKindInfo.Of(Kind!).Type;
        return new(type, System, Name)
        {
            Reads = Source,
            Aspect = Aspect,
            Row = Row,
            Rule = Rule,
            Metric = Series?.Name,
            Labels = Series?.Labels,
        };
    }

    private string? ReaderOf(string? source) => Name is null || source is null ? Name : $"{Name}/{Uri.EscapeDataString(source)}";

    /// <param name="label">A label's name, optionally with <c>=</c> and a fixed value.</param>
    private KeyValuePair<string, string> ValueOf(string label) => label.Split('=') switch
    {
        [var name, var value] => new(name, value),
        ["system"] => new(label, System),
        ["source"] => new(label, Source ?? Name ?? ""),
        _ => new(label, Name ?? ""),
    };

    private (string? Facet, string? Name) PlaceOfSeries()
    {
        return Series switch
        {
            null => (null, null),
            _ when Has("system") && Source is not null => (SystemFacets.Lag, ReaderOf(Source)),
            _ when Has("system") && Has("source") => (Is("quorate_system_lock") ? SystemFacets.Locks : SystemFacets.Queues, Name),
            _ when Has("system") => (SystemFacets.Members, null),
            _ when (Has("queue") && Is("quorate_queue")) || Is("quorate_messages") => (SystemFacets.Queues, Name),
            _ when Is("quorate_lock") => (SystemFacets.Locks, Name),
            _ when Has("node") || Has("member") => (SystemFacets.Members, Name),
            _ when Is("quorate_has_quorum") || Is("quorate_fault_tolerance") || Is("quorate_consensus_") =>
                (SystemFacets.Leaders, Log),
            _ when Has("follower") => (SystemFacets.Lag, ReaderOf(Documents)),
            _ when Has("to") && Has("from") => (SystemFacets.Lag, ReaderOf(Series.Labels["from"])),
            _ when Is("sync_conflicts") || Is("conflicts_") => (SystemFacets.Conflicts, null),
            _ when Is("sync_") => (SystemFacets.Lag, null),
            _ => (null, null),
        };

        bool Has(string label) => Series!.Labels.ContainsKey(label);
        bool Is(string prefix) => Series!.Name.StartsWith(prefix, StringComparison.Ordinal);
    }
}
