namespace Quorate.Dashboard.Components.Pages.Leaders;

/// <summary>What each node believes, read again when the topology changed.</summary>
public partial class BeliefsTable(TimeProvider time)
{
    public static readonly TimeSpan ShortestInterval = TimeSpan.FromMilliseconds(500);

    private Throttle? _reading;
    private BeliefMatrix? _matrix;
    private string? _failure;

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Topology];

    [Inject]
    private Ticker Ticker { get; set; } = default!;

    private ReadAges.Part ReadAge => field ??= Ticker.Reads.Add();

    protected override void OnInitialized()
    {
        base.OnInitialized();
        _reading = new Throttle(time, ShortestInterval, ReadAsync);
    }

    protected override Task OnInitializedAsync() => _reading!.RunAsync();

    protected override Task OnLiveAsync(LiveBatch batch)
    {
        if (batch.Topics.Contains(Topics.Topology))
        {
            _ = _reading!.AskAsync();
        }

        return Task.CompletedTask;
    }

    protected override void Disposing()
    {
        _reading?.Dispose();
        ReadAge.Dispose();
    }

    private async Task ReadAsync(CancellationToken cancellation)
    {
        try
        {
            var began = ReadAge.BeginRead();
            _matrix = BeliefMatrix.Of(await Client.GetBeliefsAsync(cancellation));
            _failure = null;
            ReadAge.Succeed(began);
        }
        catch (Exception exception) when (Failures.IsExpected(exception) && !cancellation.IsCancellationRequested)
        {
            _failure = Failures.Describe(exception, Text);
        }

        StateHasChanged();
    }

    private static Severity SeverityOf(BeliefMatrix matrix) =>
        matrix.Disagreements > 0 || LacksLeader(matrix) ? Severity.Critical
        : matrix.Silent > 0 ? Severity.Warning : Severity.Healthy;

    private string Verdict(BeliefMatrix matrix) =>
        matrix.Disagreements > 0 ? Text.Count("Beliefs.Disagreements", matrix.Disagreements)
        : matrix.Silent > 0 ? Text.Count("Beliefs.Silent", matrix.Silent)
        : Text[LacksLeader(matrix) ? "SystemState.leaderless" : "Beliefs.Agree"];

    /// <summary>Nodes that all lack a leader agree with each other, but that is no sign of health.</summary>
    private static bool LacksLeader(BeliefMatrix matrix) =>
        matrix.Silent == 0 && matrix.Rows.All(row => row.Leader.Value == "");
}
