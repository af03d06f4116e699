using Microsoft.AspNetCore.Components.Rendering;
using MudBlazor;
using MudBlazor.Extensions;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>One column of a <see cref="DataTable{TRow}"/>.</summary>
[CascadingTypeParameter(nameof(TRow))]
public sealed class Column<TRow> : TemplateColumn<Held<TRow>>
{
    /// <summary>As in <c>names.js</c>.</summary>
    private const int ShortName = 18;

    /// <summary>Stands in the address when sorted by, and in exports. Of rows that the gateway orders it is the gateway's name for the figure.</summary>
    [Parameter, EditorRequired]
    public required string Id { get; set; }

    /// <summary>What is sorted by, and exported unless <see cref="Export"/> says otherwise.</summary>
    [Parameter, EditorRequired]
    public required Func<TRow, object?> By { get; set; }

    /// <summary>What stands in an export, where what is sorted by would mean nothing to its reader.</summary>
    [Parameter]
    public Func<TRow, object?>? Export { get; set; }

    /// <summary>For a column that was added to a released table: the others keep their positions in an export.</summary>
    [Parameter]
    public bool ExportsLast { get; set; }

    /// <summary>What is shown; without it, the value.</summary>
    [Parameter]
    public RenderFragment<TRow>? Cell { get; set; }

    /// <summary>Figures stand at the right, and are ordered from the highest down first.</summary>
    [Parameter]
    public bool Numeric { get; set; }

    /// <summary>Is hidden before the other columns if the table is too wide.</summary>
    [Parameter]
    public bool Secondary { get; set; }

    /// <summary>Whether the rows can be ordered by it.</summary>
    [Parameter]
    public bool Orders { get; set; } = true;

    /// <summary>Whether a row has something to show here. The column is left out until a row does.</summary>
    [Parameter]
    public Func<TRow, bool>? Has { get; set; }

    /// <summary>False for a column that has only a drawing.</summary>
    [Parameter]
    public bool IsExported { get; set; } = true;

    public override string PropertyName => Id;

    [CascadingParameter]
    private DataTable<TRow> Table { get; set; } = default!;

    /// <summary>Whether the column belongs to the grid of the first rows, which are in the gateway's order.</summary>
    [CascadingParameter(Name = nameof(IsOfFirstRows))]
    private bool IsOfFirstRows { get; set; }

    internal bool IsShown => !this.GetState(column => column.Hidden);

    internal object? ValueOf(TRow row) => (Export ?? By)(row);

    /// <summary>A column stays once it was needed, so that the table does not jump.</summary>
    internal bool IsNeeded { get; set; }

    /// <summary>A template can show words for a missing value, so it counts as filled unless the table says otherwise.</summary>
    internal bool IsFilledBy(TRow row) =>
        Has?.Invoke(row) ?? ((Cell is not null && !Table.IsSparse) || By(row) is not (null or ""));

    protected override void OnInitialized()
    {
        if (IsOfFirstRows)
        {
            SortBy = _ => 0;
        }
        else
        {
            Table.Add(this);
            SortBy = row => By(row.Value)!;
        }

        Comparer = CellComparer.Instance!;
        CellTemplate = Draw;
        Sortable = Orders ? null : false;
        Resizable = true;
        DragAndDropEnabled = !Table.IsFirst(this);
        CellClass = $"{(Numeric ? "n " : "")}{(Secondary ? "secondary" : "")} column-{Id}";
        CellClassFunc = row => $"{ClassOf(row.Value)} {Table.ClassOf(this)}";
        HeaderClassFunc = _ => Table.ClassOf(this);
        HeaderClass = CellClass;
        InitialSortDirection = Numeric ? SortDirection.Descending : SortDirection.Ascending;
        if (Model.SortOrder.Parse(Table.Sort) is { } order && order.Column == Id)
        {
            InitialDirection = order.Descending ? SortDirection.Descending : SortDirection.Ascending;
        }

        base.OnInitialized();
    }

    protected override void Dispose(bool disposing)
    {
        Table.Remove(this);
        base.Dispose(disposing);
    }

    private string ClassOf(TRow row) => (Numeric ? By(row) : "") switch
    {
        0 or 0L or 0d => "zero",
        null => "unset",
        _ => Has?.Invoke(row) == false ? "unset" : "",
    };

    /// <summary>The first cell names the row, and leads to it: rows themselves cannot take the keyboard's focus.</summary>
    private RenderFragment Draw(CellContext<Held<TRow>> context) => builder =>
    {
        var isShown = IsOfFirstRows || Table.TakeOver(context.Item);
        if (!isShown)
        {
            return;
        }

        var row = context.Item.Value;
        if (!Table.IsFirst(this))
        {
            AddContent(builder, row);
            return;
        }

        var address = Table.AddressOf(row);
        builder.OpenElement(0, address is null ? "span" : "a");
        builder.AddAttribute(1, "class", "row");
        builder.AddAttribute(2, "href", address);
        builder.AddAttribute(3, "data-testid", Table.TestIdOf?.Invoke(row) ?? Table.RowTestId);
        builder.AddAttribute(4, "data-key", Resources.Format.Key(context.Item.Key));
        AddContent(builder, row);
        builder.CloseElement();
    };

    private void AddContent(RenderTreeBuilder builder, TRow row)
    {
        var isPlain = Cell is null && !Table.IsFirst(this);
        if (isPlain && By(row) is string { Length: > ShortName } name && !name.Contains(' '))
        {
            // The browser shortens only a name that has an element of its own, as the first column's has.
            builder.OpenElement(7, "span");
            builder.AddAttribute(8, "class", "cut");
            builder.AddContent(9, Resources.Format.Name(name));
            builder.CloseElement();
        }
        else if (Cell is null)
        {
            builder.AddContent(5, By(row) switch
            {
                string text => Resources.Format.Name(text),
                null when Numeric => Resources.Format.Unknown,
                IConvertible figure when Numeric => Resources.Format.Number(figure.ToInt64(null)),
                var other => other,
            });
        }
        else
        {
            builder.AddContent(6, Cell, row);
        }
    }

    /// <summary>Text by code point, as keys and names are ordered everywhere else; what is unknown comes first.</summary>
    private sealed class CellComparer : IComparer<object>
    {
        public static readonly CellComparer Instance = new();

        public int Compare(object? x, object? y) => (x, y) switch
        {
            (string left, string right) => string.CompareOrdinal(left, right),
            _ => Comparer<object>.Default.Compare(x!, y!),
        };
    }
}
