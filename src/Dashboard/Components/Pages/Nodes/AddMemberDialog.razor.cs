namespace Quorate.Dashboard.Components.Pages.Nodes;

/// <summary>Adds a node, once the gateway has said what that does to the quorum.</summary>
public partial class AddMemberDialog(TimeProvider time) : IDisposable
{
    /// <summary>The gateway is asked once the operator has paused typing for this long.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(150);

    private string _id = "";
    private string _address = "";
    private bool _voter = true;
    private bool _needsAddress;
    private MemberChange? _change;
    private string? _failure;
    private string? _failedField;
    private CancellationTokenSource? _asking;

    /// <summary>Whether the gateway starts nodes itself, so that they need no address.</summary>
    [Parameter, EditorRequired]
    public bool RunsNodesHere { get; set; }

    [Parameter, EditorRequired]
    public EventCallback OnDone { get; set; }

    private AddMemberRequest Request => new(_id.Trim(), string.IsNullOrWhiteSpace(_address) ? null : _address.Trim(), Voter: _voter ? null : false);

    public void Dispose() => _asking?.Cancel();

    private void Begin() => (_id, _address, _voter, _change, _failure, _failedField) = ("", "", true, null, null, null);

    private string? FailureOf(string field) => field != _failedField ? null : field == "address" && Request.Address is null ? Text["Form.Required"] : _failure;

    private async Task SetAsync(Action set)
    {
        set();
        (_change, _failure, _failedField) = (null, null, null);
        _asking?.Cancel();
        if (_id.Trim().Length > 0)
        {
            _asking = new CancellationTokenSource();
            await AskAsync(_asking.Token);
        }
    }

    private async Task AskAsync(CancellationToken cancellation)
    {
        try
        {
            await Task.Delay(Pause, time, cancellation);
            _change = await Client.AddMemberAsync(Request, dryRun: true, cancellation: cancellation);
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            if (!cancellation.IsCancellationRequested)
            {
                _failure = Failures.Describe(exception, Text);
                _failedField = exception switch
                {
                    QuorateException { Problem.Field: "id" } or QuorateException { Code: ErrorCodes.NodeExists } => "id",
                    QuorateException { Problem.Field: "address" } or QuorateException { Code: ErrorCodes.NodeAddressTaken } => "address",
                    _ => null,
                };
                _needsAddress |= _failedField == "address";
            }
        }
    }

    private string CommandOf(string? reason)
    {
        var body = new Dictionary<string, object> { ["id"] = Request.Id };
        if (Request.Address is { } address)
        {
            body["address"] = address;
        }

        if (!_voter)
        {
            body["voter"] = false;
        }

        return Curl.Write("POST", Routes.Members, JsonSerializer.Serialize(body, ContractJson.Options), reason);
    }
}
