namespace Quorate.Dashboard.Components.Controls;

/// <summary>How fresh the data beside it is: where in the log they stand, and age.</summary>
public partial class FreshnessMark
{
    /// <summary>Data younger than this is called current; counting its seconds would only flicker.</summary>
    public static readonly TimeSpan Current = TimeSpan.FromSeconds(5);

    private volatile bool _wasLive;

    [CascadingParameter]
    private RegionScope Scope { get; set; } = default!;

    [Parameter, EditorRequired]
    public required string Topic { get; set; }

    [Inject]
    private CurrentUser User { get; set; } = default!;

    /// <summary>A topic that the account may not read never sends data.</summary>
    private bool IsForbidden => User.Identity is not null && !LimitedAccess.ReadsTopic(User, Topic);

    private LiveState Live => Scope.Live;

    /// <summary>The page is only as fresh as its oldest part.</summary>
    private Freshness Shown
    {
        get
        {
            var topic = Live.Freshness(Topic);
            if (topic.Kind == FreshnessKind.Live && Ticker.Reads.StaleAge is { } age)
            {
                return topic with { Kind = FreshnessKind.Stale, ChangedAt = Ticker.Now - age };
            }

            return topic;
        }
    }

    private string Kind => Shown.Kind.ToString().ToLowerInvariant();

    private string Explanation
    {
        get
        {
            var freshness = Shown;
            return freshness.ChangedAt is { } at
                ? Text["Freshness.Explanation", Topic, freshness.Version, Clock.Absolute(at)]
                : Text["Freshness.Waiting"];
        }
    }

    protected override void OnInitialized()
    {
        base.OnInitialized();
        Live.Changed += OnLiveChanged;
    }

    protected override void Disposing() => Live.Changed -= OnLiveChanged;

    protected override string Say(DateTimeOffset now)
    {
        var freshness = Shown;
        _wasLive = freshness.Kind == FreshnessKind.Live;
        if (freshness.ChangedAt is not { } at)
        {
            return Text["Freshness.Waiting"];
        }

        var stale = freshness.Kind == FreshnessKind.Stale;
        var age = now - at;
        var details = new List<string>();
        if (Live.Store.IndexOf(Topic) is { } index)
        {
            details.Add(Text["Freshness.Index", Format.Number(index)]);
        }

        if (stale || age >= Current)
        {
            details.Add(Text["Time.Ago", Text.Duration(age)]);
        }

        var state = Text[stale ? "Freshness.Stale" : "Freshness.Live"];
        return details.Count == 0 ? state : $"{state} · {string.Join(Text["Quorum.Comma"], details)}";
    }

    /// <summary>The index of a live topic changes up to 10 times per second. The ticker is enough to follow it.</summary>
    private void OnLiveChanged(LiveBatch batch)
    {
        if (batch.Topics.IsEmpty || batch.Reset.Contains(Topic) || !_wasLive)
        {
            OnTicked();
        }
    }
}
