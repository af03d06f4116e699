using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages;

/// <summary>Every queue: how deep, how fast, how old, and whether somebody must look.</summary>
public partial class QueuesPage(Ticker ticker)
{
    protected override IReadOnlyCollection<string> Follows { get; } = [];

    private string Example => Curl.Write("PUT", Routes.Queue("orders/new"), """{"maxDeliveries":5}""");

    private async Task<Page<QueueRow>> ReadAsync(TableRead read, CancellationToken cancellation)
    {
        var page = await Client.In(Shown.Listed).ListQueuesAsync(null, read.Limit, read.Cursor, read.Search, read.Sort, read.Offset, cancellation);
        return new Page<QueueRow>([.. page.Items.Select(view => QueueRow.Of(view, ticker.Now))], page.NextCursor, page.Total) { Missing = page.Missing };
    }

    private Series Line(QueueRow row) => new(Text["Queue.Ready"], "ready", "", value => Format.Number(value), row.Depths);

    private string MoodWord(QueueRow row) => row.Dead > 0 && row.Mood is not (QueueMood.Stuck or QueueMood.Full)
        ? Text["Queue.HasDead"]
        : Text[$"Queue.Mood.{row.Mood}"];

    private static string MoodIcon(QueueRow row) => row.Mood switch
    {
        QueueMood.Growing when row.Dead == 0 => "up",
        QueueMood.Stuck => "waiting",
        _ => row.Severity.IconName(),
    };

    private Task<string?> HeadlineAsync() => Headlines.OfListAsync(
        Client.In(Shown.Listed).ListQueuesAsync(limit: 1, sort: "-ready"), Text, "Queues.Headline",
        deepest => deepest.Ready > 0 ? Text.Count("Queues.Deepest", deepest.Ready, deepest.Name) : null);
}
