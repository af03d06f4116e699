using Microsoft.AspNetCore.Components.Routing;

namespace Quorate.Dashboard.Components.Systems.Records;

/// <summary>Tails, searches, exports and produces the records of a Kafka topic or a Redis stream. The query and the open record are in the address.</summary>
public partial class RecordBrowser(TimeProvider time, CurrentUser user) : IDisposable
{
    /// <summary>A live tail reads no faster, so that one viewer of a busy topic cannot use a whole core. The gateway reports what the tail misses.</summary>
    private const double RecordsPerSecond = 5000;

    private static readonly TimeSpan DrawInterval = TimeSpan.FromMilliseconds(250);

    private RecordQuery _query = new();
    private RecordWindow _window = new();
    private List<RecordItem> _shown = [];
    private RecordReader? _reader;
    private CancellationTokenSource? _stop;
    private Throttle? _drawing;
    private object? _subject;
    private string? _path;
    private string? _open;
    private string? _failure;
    private bool _isReading;

    /// <summary>The number of records that had arrived when the tail was paused; null while it is not.</summary>
    private long? _pausedAt;

    [Parameter, EditorRequired]
    public required SystemView System { get; set; }

    /// <summary>The name of the topic or stream.</summary>
    [Parameter, EditorRequired]
    public required string Topic { get; set; }

    private string CurrentPath => Navigation.ToBaseRelativePath(Navigation.Uri).Split('?', '#')[0];

    private bool IsKafka => System.Kind == "kafka";

    private bool CanTail => RecordReader.MayTail(user.Identity, System, Topic);

    private bool HasMore => _reader is { IsComplete: false } || _window.Waiting > 0;

    private string State => _failure is not null ? "failed"
        : _reader is { IsLive: true, HasStarted: false } ? "connecting"
        : _reader is { IsLive: true } ? (_pausedAt is not null ? "paused" : IsInterrupted ? "interrupted" : "live")
        : _isReading ? "searching"
        : !HasMore ? Outcome
        : _window.IsPageFull ? "more" : "cancelled";

    private string Outcome => _reader is { HasGaps: true } ? "partial" : "complete";

    private bool IsInterrupted => _reader?.Warning is not null || System.Freshness is not (SystemFreshness.Live or SystemFreshness.Partial);

    private (string Tone, string Icon) Look => State switch
    {
        "live" => ("healthy", "start"),
        "complete" => ("healthy", "check"),
        "failed" => ("critical", "critical"),
        "interrupted" or "partial" => ("warning", "warning"),
        "connecting" or "searching" => ("info", "waiting"),
        _ => ("info", "pause"),
    };

    private string Progress
    {
        get
        {
            var (reader, found) = (_reader!, _window.Total + _window.Waiting);
            var counts = reader.IsLive && !_query.HasFilter ? Text["Records.Received", Format.Number(found)]
                : reader is { IsLive: false, IsComplete: false, Remaining: { } rest }
                    ? Text["Records.ScannedOf", Format.Number(found), Format.Number(reader.Scanned), Format.Number(reader.Scanned + rest)]
                : Text["Records.Scanned", Format.Number(found), Format.Number(reader.Scanned)];
            return _window.Total > _window.Records.Count() ? $"{counts} {Text["Records.Evicted", _shown.Count]}" : counts;
        }
    }

    public void Dispose()
    {
        Navigation.LocationChanged -= OnMoved;
        _stop?.Cancel();
        _drawing?.Dispose();
        GC.SuppressFinalize(this);
    }

    protected override void OnInitialized()
    {
        _path = CurrentPath;
        _drawing = new Throttle(time, DrawInterval, _ => InvokeAsync(Draw));
        Navigation.LocationChanged += OnMoved;
    }

    protected override void OnParametersSet() => ReadAddress();

    private void OnMoved(object? sender, LocationChangedEventArgs args) => _ = InvokeAsync(() =>
    {
        ReadAddress();
        StateHasChanged();
    });

    private void ReadAddress()
    {
        if (!RendererInfo.IsInteractive || CurrentPath != _path)
        {
            return;
        }

        (_query, _open) = (RecordQuery.Of(Navigation.Uri), RecordQuery.Parameter(Navigation.Uri, RecordQuery.OpenField));
        if (!(System.Name, Topic, CanTail, _query).Equals(_subject))
        {
            _subject = (System.Name, Topic, CanTail, _query);
            Restart();
        }
    }

    private void Restart()
    {
        Cancel();
        (_window, _shown, _pausedAt, _reader) = (new(), [], null, null);
        _failure = _query.Error(Text);
        if (_failure is null && _query.Start == RecordQuery.Latest && !CanTail)
        {
            var isEnabled = RecordReader.Allows(System, SystemCapabilities.Tail);
            _failure = isEnabled ? Text["Payloads.Hidden.records"] : Text["Records.NoTail"];
        }

        if (_failure is null)
        {
            _reader = new(Client, user.Identity, System, Topic, _query);
            Continue();
        }
    }

    private void Cancel()
    {
        _stop?.Cancel();
        (_stop, _isReading) = (null, false);
    }

    private void Continue()
    {
        Cancel();
        (_stop, _isReading, _failure) = (new(), true, null);
        _window.StartPage();
        _ = RunAsync(_reader!, _window, _stop.Token);
    }

    private async Task RunAsync(RecordReader reader, RecordWindow window, CancellationToken stop)
    {
        try
        {
            var failure = window.IsPageFull ? null : await Failures.OfAsync(() => ReadAsync(reader, window, stop), Text);
            if (!stop.IsCancellationRequested)
            {
                (_failure, _isReading) = (failure, false);
                Draw();
            }
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The user has cancelled the search, started another or left the page.
        }
        catch (Exception unexpected)
        {
            await DispatchExceptionAsync(unexpected);
        }
    }

    private async Task ReadAsync(RecordReader reader, RecordWindow window, CancellationToken stop)
    {
        await foreach (var batch in reader.ReadAsync(stop))
        {
            if (_query.Follows)
            {
                window.Follow(batch.OrderBy(item => item.Record.At));
            }
            else
            {
                window.Fill(batch);
            }

            _ = _drawing!.AskAsync();
            if (window.IsPageFull)
            {
                return;
            }

            await Task.Delay(TimeSpan.FromSeconds(reader.IsLive ? batch.Count / RecordsPerSecond : 0), time, stop);
        }
    }

    private void TogglePause()
    {
        Draw();
        _pausedAt = _pausedAt is null ? _window.Total : null;
        Draw();
    }

    private void Draw()
    {
        if (_pausedAt is null)
        {
            _shown = [.. _query.Follows ? _window.Records.Reverse() : _window.Records];
        }

        StateHasChanged();
    }

    private string FormatOf(RecordItem item) => item.PayloadsHidden is null
        ? Text.Word("RecordFormat", item.Value.Kind) + (item.IsTruncated ? Text["Quorum.Comma"] + Text["Records.TruncatedShort"] : "")
        : Format.Unknown;
}
