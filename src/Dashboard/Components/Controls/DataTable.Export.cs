using System.Runtime.CompilerServices;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>
/// Exports have every row that the filter finds, in the order that is shown, also those that were never in sight. Rows go to the browser as they are read, and
/// become a file when all are there.
/// </summary>
public partial class DataTable<TRow>
{
    private CancellationTokenSource? _export;
    private long _exported;
    private long? _toExport;

    /// <summary>Reads what lists leave out of a row, such as a large value. A row that has gone meanwhile is not exported.</summary>
    [Parameter]
    public Func<TRow, CancellationToken, Task<TRow>> Whole { get; set; } = (row, _) => Task.FromResult(row);

    /// <summary>Returns why the pages so far lack rows, if their gaps do not show it. An export then fails.</summary>
    [Parameter]
    public Func<string?>? WhyIncomplete { get; set; }

    private string ExportLabel => _toExport is { } all ? Text["Table.ExportedOf", Format.Number(_exported), Format.Number(all)] : Text["Table.Exported", Format.Number(_exported)];

    private async Task ExportAsync(TableFormat format)
    {
        using var stop = _export = new CancellationTokenSource();
        (_exported, _toExport) = (0, null);
        var columns = _columns.Where(column => column.IsExported).OrderBy(column => column.ExportsLast).ToList();
        _failure = await Failures.OfAsync(() => SaveAsync(format, columns, stop.Token), Text);
        _export = null;
    }

    private async Task SaveAsync(TableFormat format, IReadOnlyList<Column<TRow>> columns, CancellationToken cancellation)
    {
        try
        {
            await browser.SaveAsync(
                $"{RowTestId}s.{format.Extension()}",
                format.MediaType(),
                file => TableExport.WriteAsync(format, file, [.. columns.Select(column => column.Id)], LinesAsync(columns, cancellation), cancellation));
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // There is no file, as was asked for.
        }
    }

    private async IAsyncEnumerable<IReadOnlyList<object?>> LinesAsync(IReadOnlyList<Column<TRow>> columns, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var page in AllAsync(cancellation))
        {
            foreach (var row in page.Items)
            {
                if (await Whole(row, cancellation).UnlessGoneAsync() is { } whole)
                {
                    yield return [.. columns.Select(column => column.ValueOf(whole))];
                }
            }

            (_exported, _toExport) = (_exported + page.Items.Count, _toExport ?? page.Total);
            StateHasChanged();
        }
    }

    /// <exception cref="InvalidOperationException">A region did not answer: without its rows the file would not be whole.</exception>
    private async IAsyncEnumerable<Page<TRow>> AllAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var next = _next;
        if (Read is null)
        {
            RequireNoGaps(_gaps);
            yield return new Page<TRow>([.. (_grid?.FilteredItems ?? _held).Select(row => row.Value)], next, Total ?? (next is null ? Known : null));
        }

        for (var isFirst = Read is not null; isFirst || next is not null; isFirst = false)
        {
            cancellation.ThrowIfCancellationRequested();
            var part = new TableRead(0, MaxPage, Filter, Sort, next) { IsExport = true };
            var page = Read is not null ? await Read(part, cancellation) : await Pages!(next);
            if (Failures.Missing(page, Text) is { } missing)
            {
                throw new InvalidOperationException(missing);
            }

            RequireNoGaps(page.Gaps ?? []);
            next = page.NextCursor;
            yield return page;
        }
    }

    private void RequireNoGaps(IReadOnlyCollection<TimeGap> gaps)
    {
        if (gaps.Count > 0)
        {
            throw new ExplainedException(Text["Gap.Export"]);
        }

        if (WhyIncomplete?.Invoke() is { } why)
        {
            throw new ExplainedException(why);
        }
    }
}
