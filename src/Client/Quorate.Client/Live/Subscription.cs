using System.Threading.Channels;

namespace Quorate.Client;

/// <summary>Events in the order of their publication, each once, until it is disposed. For one reader; the cluster keeps for a while what a slow one has not read.</summary>
/// <remarks>
/// If events were lost before the reader came to them, the enumeration throws <see cref="QuorateException"/> with
/// <c>position_expired</c>, unless <see cref="ContinuesAfterGaps"/> is set.
/// </remarks>
public sealed class Subscription<T> : IAsyncEnumerable<T>, IAsyncDisposable
    where T : class
{
    private readonly Channel<T> _items = Channel.CreateBounded<T>(256);
    private readonly CancellationTokenSource _left = new();
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _following;

    private Subscription(Func<CancellationToken, IAsyncEnumerable<LiveMessage>> watch, Func<BusEventView, T?> select) => _following = FollowAsync(watch(_left.Token), select);

    /// <summary>How often the reader was so far behind that events were forgotten before it came to them.</summary>
    public int Gaps { get; private set; }

    /// <summary>Whether lost events are only counted in <see cref="Gaps"/>. The newest events then follow.</summary>
    public bool ContinuesAfterGaps { get; set; }

    public IAsyncEnumerator<T> GetAsyncEnumerator(CancellationToken cancellationToken = default) => _items.Reader.ReadAllAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _left.CancelAsync();
        await _following;
    }

    internal static async Task<Subscription<T>> OpenAsync(Func<CancellationToken, IAsyncEnumerable<LiveMessage>> watch, Func<BusEventView, T?> select, CancellationToken cancellation)
    {
        var subscription = new Subscription<T>(watch, select);
        using var giveUp = cancellation.Register(subscription._left.Cancel);
        await subscription._begun.Task;
        return subscription;
    }

    private void NoteGap(LiveMessage missed)
    {
        Gaps++;
        if (!ContinuesAfterGaps)
        {
            var detail = $"Events were missed, because {missed.Payload.GetProperty("reason")}.";
            var problem = QuorateException.ProblemOf(410, "Events were missed", detail, ErrorCodes.PositionExpired);
            throw new QuorateException(problem);
        }
    }

    private async Task FollowAsync(IAsyncEnumerable<LiveMessage> messages, Func<BusEventView, T?> select)
    {
        try
        {
            var seen = new SeenEvents(lastId: null, DateTimeOffset.MinValue);
            await foreach (var message in messages)
            {
                _begun.TrySetResult();
                if (message.Kind == LiveKinds.Missed)
                {
                    NoteGap(message);
                    continue;
                }

                foreach (var item in seen.TakeNew(message).Select(select).OfType<T>())
                {
                    await _items.Writer.WriteAsync(item, _left.Token);
                }
            }
        }
        catch (Exception error)
        {
            _begun.TrySetException(error);
            _items.Writer.Complete(_left.IsCancellationRequested ? null : error);
        }
    }
}
