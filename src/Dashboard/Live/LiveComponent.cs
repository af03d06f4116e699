namespace Quorate.Dashboard.Live;

/// <summary>A component that is drawn again when a live topic it shows has changed, or the connection has.</summary>
public abstract class LiveComponent : RegionalComponent, IDisposable
{
    /// <summary>The store can change between the read of a key and the render, so an equal key prevents renders only for this long.</summary>
    private const int MaxSkipSeconds = 5;

    private (object? Key, long Period) _rendered;

    /// <summary>The topics shown.</summary>
    protected abstract IReadOnlyCollection<string> Follows { get; }

    public void Dispose()
    {
        Live.Changed -= OnChanged;
        Disposing();
        GC.SuppressFinalize(this);
    }

    /// <summary>The topics that what is <see cref="Prepare">prepared</see> depends on.</summary>
    protected virtual IReadOnlyCollection<string> PreparedFrom => Follows;

    /// <summary>
    /// The live values that the markup depends on, for a component that shows a small part of a busy topic. A message that leaves them equal causes no
    /// render. Null renders after every message.
    /// </summary>
    protected virtual object? RenderKey => null;

    protected override void OnInitialized()
    {
        Live.Changed += OnChanged;
        Prepare();
    }

    /// <summary>Computes what is costly, such as the lines of charts: at first, and when the topics have changed that it depends on.</summary>
    protected virtual void Prepare()
    {
    }

    /// <summary>Runs on the circuit before the component is drawn again.</summary>
    protected virtual Task OnLiveAsync(LiveBatch batch) => Task.CompletedTask;

    protected virtual void Disposing()
    {
    }

    private void OnChanged(LiveBatch batch)
    {
        if (batch.Topics.IsEmpty || batch.Topics.Overlaps(Follows))
        {
            _ = InvokeAsync(async () =>
            {
                if (batch.Topics.Overlaps(PreparedFrom))
                {
                    Prepare();
                }

                await OnLiveAsync(batch);
                var (before, key) = (_rendered, RenderKey);
                _rendered = (key, (Live.LastMessageAt ?? default).ToUnixTimeSeconds() / MaxSkipSeconds);
                if (key is null || batch.Topics.IsEmpty || !batch.Reset.IsEmpty || !_rendered.Equals(before))
                {
                    StateHasChanged();
                }
            });
        }
    }
}
