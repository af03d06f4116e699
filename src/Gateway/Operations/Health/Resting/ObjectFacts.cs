using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Health.Resting;

/// <summary>Facts about objects of the cluster whose rules judge each object by itself.</summary>
internal abstract record ObjectFacts : AreaFacts
{
    /// <summary>The one of <see cref="SystemFacets"/> that lists the objects.</summary>
    public abstract string Facet { get; }

    public abstract int Count { get; }

    public abstract bool Has(string name);

    /// <param name="earlier">Null returns all names.</param>
    public abstract IEnumerable<string> ChangedSince(ObjectFacts? earlier);

    /// <summary>Hides the other objects from the rules.</summary>
    public abstract ObjectFacts Only(IEnumerable<string> names);

    /// <summary>When the time alone can change what the rules find about an object.</summary>
    /// <param name="hasVerdict">Whether a rule has found a problem of the object.</param>
    public abstract DateTimeOffset DueAt(string name, bool hasVerdict, DateTimeOffset now);
}

/// <param name="All">An object remains the same instance until it changes.</param>
internal abstract record ObjectFacts<T>(SortedByName<T> All) : ObjectFacts
    where T : class
{
    /// <summary>The objects that the rules judge.</summary>
    public IReadOnlyList<T> Judged { get; private init; } = All.Values;

    public override int Count => All.Values.Count;

    public override bool Has(string name) => All.Find(name) is not null;

    public override IEnumerable<string> ChangedSince(ObjectFacts? earlier) =>
        All.ChangedSince((earlier as ObjectFacts<T>)?.All ?? All.Cleared());

    public override ObjectFacts Only(IEnumerable<string> names) =>
        this with { Judged = [.. names.Order(StringComparer.Ordinal).Select(All.Find).OfType<T>()] };

    public override AreaFacts Whole() => this with { Judged = All.Values };
}
