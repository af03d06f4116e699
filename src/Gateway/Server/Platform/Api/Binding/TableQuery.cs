using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>How a list is searched and ordered.</summary>
internal interface ITable<TItem>
{
    /// <summary>What the items are ordered by unless asked otherwise, as the contract calls it.</summary>
    static virtual string Name => "name";

    /// <summary>Whether the list can be narrowed to a prefix of the name. Callers who may see some names only then see those.</summary>
    static virtual bool HasPrefix => true;

    /// <summary>No other item has it. The list has its items in this order.</summary>
    static abstract string NameOf(TItem item);

    /// <summary>What a search looks at: the name, and who holds the item, waits for it, or takes part otherwise.</summary>
    static abstract IEnumerable<string?> TextsOf(TItem item);

    /// <summary>Whether a search matches the item other than as a substring of <see cref="TextsOf"/>.</summary>
    static virtual bool MatchesWhole(TItem item, string search) => false;

    /// <summary>What the list can be ordered by beside the name. An item without a figure stands last in either direction.</summary>
    static abstract IReadOnlyDictionary<string, Func<TItem, long?>> Figures { get; }
}

/// <summary>What is asked of a list that is searched, ordered, and read from any place.</summary>
/// <remarks>
/// While the state does not change, references to the items are taken and nothing else; searching and ordering come afterwards. Whoever reads on by name,
/// as clients do who read all there is, causes no more than his page costs.
/// </remarks>
/// <param name="Sort">The name or a figure, with a hyphen before it from the last or highest down.</param>
internal sealed record TableQuery<TItem, TTable>(PageQuery Page, PrefixQuery Prefix, string Search, string Sort, int Offset) : IBindable<TableQuery<TItem, TTable>>
    where TTable : ITable<TItem>
{
    private const string SearchField = "search";
    private const string SortField = "sort";
    private const char Descending = '-';

    /// <summary>Turned over, it lets ranks stand in order as texts.</summary>
    private const ulong Sign = 1UL << 63;

    private static readonly string[] Orders = [.. TTable.Figures.Keys.Prepend(TTable.Name).SelectMany(name => (string[])[name, Descending + name])];

    private readonly Func<TItem, long?>? _figure = TTable.Figures.GetValueOrDefault(Sort.TrimStart(Descending));

    /// <exception cref="InvalidArgumentException">A parameter is not as <see cref="Describe"/> says.</exception>
    public static async ValueTask<TableQuery<TItem, TTable>?> BindAsync(HttpContext context, ParameterInfo parameter) =>
        Of(context, TTable.HasPrefix ? (await PrefixQuery.BindAsync(context, parameter))! : PrefixQuery.All);

    /// <exception cref="InvalidArgumentException">A parameter is not as <see cref="Describe"/> says.</exception>
    public static TableQuery<TItem, TTable> Of(HttpContext context, PrefixQuery prefix)
    {
        var query = context.Request.Query;
        var (search, sort, offset) = (query[SearchField].ToString(), query[SortField].ToString(), query[PageQuery.OffsetField].ToString());
        Names.RequireText(SearchField, search, Names.MaxBytes);
        if (sort.Length == 0)
        {
            sort = TTable.Name;
        }
        else if (!Orders.Contains(sort))
        {
            throw new InvalidArgumentException(SortField, $"'{SortField}' must be one of {string.Join(", ", Orders)}, but is '{sort}'.");
        }

        if (!int.TryParse(offset.Length == 0 ? "0" : offset, NumberStyles.None, CultureInfo.InvariantCulture, out var skipped))
        {
            throw new InvalidArgumentException(PageQuery.OffsetField, $"'{PageQuery.OffsetField}' must be a number from 0 to {int.MaxValue}, but is '{offset}'.");
        }

        return new TableQuery<TItem, TTable>(PageQuery.Read(context), prefix, search, sort, skipped);
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter) =>
    [
        .. PageQuery.Describe(parameter),
        OrderDocs[0],
        .. TTable.HasPrefix ? PrefixQuery.Describe(parameter) : [],
        .. OrderDocs[1..],
    ];

    /// <summary>The parameters <c>offset</c>, <c>search</c> and <c>sort</c>.</summary>
    public static ParameterDoc[] OrderDocs =>
    [
        new ParameterDoc(PageQuery.OffsetField, ParameterLocation.Query,
            "Number of items to skip before the page.") { Type = JsonSchemaType.Integer, Minimum = 0, Maximum = int.MaxValue },
        new ParameterDoc(SearchField, ParameterLocation.Query,
            "Returns only items whose name, or the name of a holder, waiter or participant, contains this string (case-insensitive)."),
        new ParameterDoc(SortField, ParameterLocation.Query,
            $"{ClosedSet.Describe(Orders)}: the sort field. A leading hyphen sorts in descending order. Default: `{TTable.Name}`."),
    ];

    /// <summary>Whether the last position comes first.</summary>
    public bool IsDown => _figure is null && IsDescending;

    private bool IsDescending => Sort[0] == Descending;

    /// <summary>Whether the page begins behind a name in the list's own order.</summary>
    private bool GoesOnByName => Page.Cursor is not null && Sort == TTable.Name;

    /// <param name="list">The items with a prefix by name, from a name (excluded) on, or all when it is null. What it returns must not change afterwards.</param>
    public Query<Page<TView>> Answer<TView>(Func<ClusterState, string, string?, IEnumerable<TItem>> list, Func<TItem, LeaseCalendar, TView> view) => new(
        async (client, cancel) =>
        {
            var (items, total) = Order(await client.ReadAsync(state => Read((prefix, after) => list(state, prefix, after)), cancel));
            return Page.Answer(items, item => view(item, client.Calendar), CursorOf, isOfRegions: true, total, IsDown);
        });

    /// <summary>Takes what the page is made of. Called while the state does not change.</summary>
    /// <param name="list">As that of <see cref="Answer"/>.</param>
    public List<TItem> Read(Func<string, string?, IEnumerable<TItem>> list)
    {
        var items = Prefix.Parts.SelectMany(prefix => list(prefix, GoesOnByName ? Page.AfterName : null));
        return [.. GoesOnByName && Search.Length == 0 ? items.Take((int)Math.Min((long)Offset + Page.Limit + 1, int.MaxValue)) : items];
    }

    /// <summary>The page, with one item more if there are as many, and how many there are on all pages, where they were counted.</summary>
    public (List<TItem> Items, long? Total) Order(List<TItem> read)
    {
        if (Search.Length > 0)
        {
            read.RemoveAll(item => !Finds(item));
        }

        return ([.. Behind(read).Skip(Offset).Take(Page.Limit + 1)], GoesOnByName ? null : read.Count);
    }

    public string CursorOf(TItem item) => Cursor.Of(
        Sort == TTable.Name ? TTable.NameOf(item) : string.Create(CultureInfo.InvariantCulture, $"{Sort} {(ulong)RankOf(item) ^ Sign:X16} {TTable.NameOf(item)}"));

    private bool Finds(TItem item) =>
        TTable.MatchesWhole(item, Search) || TTable.TextsOf(item).Any(text => text?.Contains(Search, StringComparison.OrdinalIgnoreCase) == true);

    /// <summary>The items behind the cursor, in order.</summary>
    private IEnumerable<TItem> Behind(IEnumerable<TItem> items)
    {
        if (Sort == TTable.Name)
        {
            return items;
        }

        if (Page.AfterName is { } position)
        {
            var (rank, name) = position.Split(' ', 3) is [var sort, var number, var rest] && sort == Sort && ulong.TryParse(number, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var parsed)
                ? ((long)(parsed ^ Sign), rest)
                : throw Cursor.Invalid();
            items = items.Where(item => RankOf(item) is var own && (own > rank || (own == rank && IsBehind(TTable.NameOf(item), name))));
        }

        return _figure is not null ? items.OrderBy(RankOf) : items.Reverse();
    }

    /// <summary>Items of equal rank stand by name; the names themselves may stand in reverse.</summary>
    private bool IsBehind(string name, string last) => string.CompareOrdinal(name, last) is var order && (_figure is null ? order < 0 : order > 0);

    /// <summary>The complement turns the order round, and has one for every number.</summary>
    private long RankOf(TItem item) =>
        _figure is null ? 0
        : _figure(item) is not { } figure ? long.MaxValue
        : IsDescending ? ~figure
        : figure;
}
