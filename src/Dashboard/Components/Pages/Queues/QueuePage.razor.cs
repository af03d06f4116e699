using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Queues;

/// <summary>One queue: why it is as it is, its last five minutes, its messages, its consumers, how it behaves.</summary>
public partial class QueuePage(Ticker ticker)
{
    public const string ConsumersView = "consumers";
    public const string ConfigurationView = "configuration";
    public const string ErrorParameter = "error";

    private readonly ReadAges.Part _age = ticker.Reads.Add();
    private readonly QueueCharts _charts = new();
    private QueueView? _view;
    private SystemQueue? _row;
    private bool _known;
    private bool _reading;
    private string? _shown;
    private string? _failure;
    private IReadOnlyList<Series> _depths = [];
    private IReadOnlyList<Series> _rates = [];
    private IReadOnlyList<ChartMark> _marks = [];

    [SupplyParameterFromQuery(Name = "queue")]
    private string? Name { get; set; }

    [SupplyParameterFromQuery(Name = "view")]
    private string? ViewName { get; set; }

    [SupplyParameterFromQuery(Name = "message")]
    private string? Message { get; set; }

    [SupplyParameterFromQuery(Name = JobPlaces.SinceField)]
    private string? Since { get; set; }

    [SupplyParameterFromQuery(Name = ErrorParameter)]
    private string? ErrorGroup { get; set; }

    private DateTimeOffset? Wave => Current == MessageStates.Dead ? JobPlaces.ParseWave(Since) : null;

    protected override IReadOnlyCollection<string> Follows { get; } = [ConsoleTopics.Queues, Topics.Leaders];

    private bool IsUnknown => _row?.State == SystemStates.Unknown;

    private string Current => ViewName is { } view && (MessageStates.All.Contains(view) || view is ConsumersView or ConfigurationView) ? view : MessageStates.Ready;

    protected override void OnInitialized()
    {
        base.OnInitialized();
        ticker.Ticked += OnTicked;
    }

    protected override async Task OnParametersSetAsync()
    {
        if (_shown != Name && Name is not null)
        {
            _shown = Name;
            await SeedAsync(Name);
        }
    }

    protected override void Disposing()
    {
        ticker.Ticked -= OnTicked;
        _age.Dispose();
    }

    private async Task SeedAsync(string name)
    {
        _charts.Seed([]);
        (_view, _row, _known, _failure) = (null, null, false, null);
        await ReadAsync();
        try
        {
            _charts.Seed((await Client.GetQueueHistoryAsync(name)).Samples);
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            // The charts begin now instead; what is wrong with the gateway the banner says.
        }

        Draw();
    }

    private void OnTicked() => _ = InvokeAsync(async () =>
    {
        if (!Live.IsLive || _reading)
        {
            return;
        }

        await ReadAsync();

        // After a failed read the view is old. As a new sample, it would report that the queue stands still.
        if (_view is { } view && !IsUnknown && _failure is null)
        {
            _charts.Add(view, view.Rates, ticker.Now);
            Draw();
        }

        StateHasChanged();
    });

    private async Task ReadAsync()
    {
        _reading = true;
        var began = _age.BeginRead();
        var name = Name!;
        try
        {
            // The evaluated row has the queue's alerts and, without a quorum, its last known values.
            await Failures.OfAsync(
                async () => _row = (await Client.ListSystemRowsAsync<SystemQueue>(SystemView.Own, id: $"{SystemView.Own}/{name}")).Items.FirstOrDefault(),
                Text);
            var view = IsUnknown ? _row!.Queue : await Client.GetQueueAsync(name);
            (_view, _known) = name == Name ? (view, true) : (_view, _known);
            _failure = null;
            _age.Succeed(began);
        }
        catch (QuorateException gone) when (gone.Code == ErrorCodes.QueueNotFound)
        {
            (_view, _known) = (null, true);
            _failure = null;
            _age.Succeed(began);
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            // The last values stay visible below the error.
            _failure = Failures.Describe(exception, Text);
        }
        finally
        {
            _reading = false;
        }
    }

    private void Draw()
    {
        _depths =
        [
            .. _charts.ByPriority().Select(line => new Series(
                Text["Queue.Priority", line.Priority], $"readyByPriority[{line.Priority}]", $"p{line.Priority}", Count, line.Depths)),
        ];
        _rates =
        [
            new Series(Text["Queue.In"], "enqueued", "", Format.PerSecond, _charts.Line(sample => sample.Rates.Enqueued)),
            new Series(Text["Queue.DeliveredRate"], "delivered", "third", Format.PerSecond, _charts.Line(sample => sample.Rates.Delivered)),
            new Series(Text["Queue.Acked"], "acked", "second", Format.PerSecond, _charts.Line(sample => sample.Rates.Acked)),
        ];
        _marks = ChartMarks.Of(Store, Text, Addresses.Queues, Name);
    }

    private QueueMood Mood(QueueView view) => QueueStory.MoodOf(view, _row?.Trend, ticker.Now);

    private string Story(QueueView view)
    {
        var mood = Mood(view);
        var sentence = QueueStory.SentenceOf(view, _row?.Trend, mood);
        return mood switch
        {
            QueueMood.Full => Text[sentence, Format.Number(view.Ready + view.Delayed)],
            QueueMood.Paused => Text[sentence, Format.Number(view.Ready)],
            QueueMood.Stuck => Text[sentence, Format.Number(view.Ready), Text.Duration(ticker.Now - view.OldestEnqueuedAt)],
            QueueMood.Growing or QueueMood.Flowing => Text[
                sentence, Format.PerSecond(_row?.InPerSecond), Format.PerSecond(_row?.OutPerSecond),
                QueueStory.ActiveConsumers(view, ticker.Now),
                Format.PerSecond(Math.Abs(_row?.Trend?.GrowthPerSecond ?? 0))],
            _ when view.Ready > 0 && QueueStory.ActiveConsumers(view, ticker.Now) == 0 =>
                Text["Queue.Story.Stuck", Format.Number(view.Ready), Text.Duration(ticker.Now - view.OldestEnqueuedAt)],
            _ when view.Ready > 0 || mood == QueueMood.Busy =>
                Text["Queue.Story.Busy", Format.Number(view.Ready), Format.Number(view.InFlight)],
            _ => view.Waiting > 0 ? Text.Count("Queue.Story.Waiting", view.Waiting) : Text[sentence],
        };
    }

    private IEnumerable<Choice> Views(QueueView view)
    {
        (string Id, string Title)[] views =
        [
            (MessageStates.Ready, Text["Queue.Ready"]),
            (MessageStates.Delayed, Text["Queue.Delayed"]),
            (MessageStates.InFlight, Text["Queue.InFlight"]),
            (MessageStates.Dead, Text["Queue.Dead"]),
            (ConsumersView, Text["Queue.Consumers"]),
            (ConfigurationView, Text["Queue.Configuration"]),
        ];
        return views.Select(each => new Choice(each.Id, each.Title, Addresses.Queue(view.Name, each.Id)));
    }

    private static long? CountOf(QueueView view, string tab) => tab switch
    {
        MessageStates.Ready => view.Ready,
        MessageStates.Delayed => view.Delayed,
        MessageStates.InFlight => view.InFlight,
        MessageStates.Dead => view.Dead,
        ConsumersView => view.Consumers.Count,
        _ => null,
    };

    private static string Count(double? value) => Format.Number(value);
}
