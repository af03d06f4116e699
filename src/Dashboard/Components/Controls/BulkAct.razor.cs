namespace Quorate.Dashboard.Components.Controls;

/// <summary>Does the same to every picked row, after it has said what becomes of each. What fails stays picked.</summary>
/// <remarks>The dialog is bound to all rows together, and each request to the facts of its own row.</remarks>
public partial class BulkAct<TRow, TFacts>(CurrentUser user)
{
    private const int MaxShown = 10;

    private List<Item>? _shown;

    [Parameter, EditorRequired]
    public required PickedRows<TRow> Picked { get; set; }

    [Parameter, EditorRequired]
    public required Func<TRow, Permission> Needs { get; set; }

    /// <summary>The verb on the button.</summary>
    [Parameter, EditorRequired]
    public required string Action { get; set; }

    /// <summary>The object of a row. Its state is a <typeparamref name="TFacts"/>.</summary>
    [Parameter, EditorRequired]
    public required Func<TRow, Definition> Target { get; set; }

    /// <summary>What becomes of a row, in one sentence.</summary>
    [Parameter, EditorRequired]
    public required Func<TFacts, string> What { get; set; }

    /// <summary>Acts on one row, given the reason. The client sends the row's revision.</summary>
    [Parameter, EditorRequired]
    public required Func<QuorateClient, TFacts, string?, Task> Act { get; set; }

    /// <summary>The equivalent command, given the reason.</summary>
    [Parameter, EditorRequired]
    public required Func<TRow, string?, string> Command { get; set; }

    [Parameter, EditorRequired]
    public required string TestId { get; set; }

    /// <summary>Called after the last row; it reports the result. Null if the action cannot be undone.</summary>
    [Parameter]
    public Action? OfferUndo { get; set; }

    private Permission Lacking => Picked.Rows.Select(Needs).FirstOrDefault(needed => !user.May(needed), Permission.Account);

    private int Count => _shown?.Count ?? Picked.Rows.Count;

    private static DefinitionState StateOf(List<Item> items)
    {
        var fields = new Dictionary<string, JsonElement>();
        foreach (var item in items)
        {
            var region = (item.Row as RegionalItem)?.Region;
            fields[region is null ? item.Target.Name : $"{item.Target.Name} ({region})"] = item.State.Fields;
        }

        return Definitions.State(revision: null, fields) with
        {
            Stored = items,
            Identity = string.Join('\n', items.Select(item => $"{item.Target.Name} {item.State.Identity}").Order()),
        };
    }

    private Definition All()
    {
        var rows = Picked.Rows;
        var shown = new List<Item>();
        foreach (var row in rows)
        {
            var target = Target(row);
            if (target.Shown is { } state)
            {
                shown.Add(new Item(row, target, state));
            }
        }

        return new Definition(Client, Text["Target.Selection"], StateOf(shown), () => ReadAsync(rows));
    }

    private async Task<DefinitionState?> ReadAsync(IReadOnlyList<TRow> rows)
    {
        var items = new List<Item>();
        foreach (var row in rows)
        {
            var target = Target(row);
            if (await target.ReadAsync() is { } state)
            {
                items.Add(new Item(row, target, state));
            }
        }

        return items.Count == 0 ? null : StateOf(items);
    }

    private string CommandOf(Item item, string? reason) => Curl.IfMatch(Command(item.Row, reason), item.State.Tag);

    private async Task ActAsync(string? reason)
    {
        var items = _shown!;
        var failures = new List<string>();
        foreach (var item in items)
        {
            var client = item.Target.Client.IfMatch(item.State.Tag!);
            var failure = await Failures.OfAsync(() => Act(client, item.State.As<TFacts>(), reason), Text);
            if (failure is null)
            {
                Picked.Done(item.Row);
            }
            else
            {
                failures.Add($"{item.Target.Name}: {failure}");
            }
        }

        OfferUndo?.Invoke();
        if (failures.Count > 0)
        {
            throw new ExplainedException(Text["Target.SomeFailed", failures.Count, items.Count, failures[0]]);
        }
    }

    private sealed record Item(TRow Row, Definition Target, DefinitionState State);
}
