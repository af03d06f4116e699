using Microsoft.AspNetCore.Http.Features;

namespace Quorate.Server.Platform.Http;

/// <summary>Status and headers of an answer that is kept back, see <see cref="HeldBody"/>.</summary>
internal sealed class HeldResponse : HttpResponseFeature
{
    private readonly Stack<(Func<object, Task> Callback, object State)> _completed = new();

    /// <summary>Whether the answer has left, and somebody was there to take it.</summary>
    public bool IsSent { get; set; }

    public override bool HasStarted => IsSent;

    public override void OnCompleted(Func<object, Task> callback, object state) => _completed.Push((callback, state));

    public async Task CompleteAsync()
    {
        while (_completed.TryPop(out var each))
        {
            await each.Callback(each.State);
        }
    }

    public void CopyTo(IHttpResponseFeature response)
    {
        response.StatusCode = StatusCode;
        foreach (var (name, value) in Headers)
        {
            response.Headers[name] = value;
        }
    }
}
