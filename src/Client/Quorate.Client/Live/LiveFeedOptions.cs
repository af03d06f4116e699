namespace Quorate.Client;

public sealed class LiveFeedOptions
{
    /// <summary>The gateway's base address (<c>http</c> or <c>https</c>), asked for at each attempt.</summary>
    public required Func<Uri> GatewayUrl { get; init; }

    /// <summary>The region to follow, asked for at each attempt; null: the gateway's own.</summary>
    public Func<string?> Region { get; init; } = () => null;

    /// <summary>Bearer token, asked for at each attempt; null sends none.</summary>
    public Func<string?> AccessToken { get; init; } = () => null;

    /// <summary>Takes the place of <see cref="AccessToken"/>.</summary>
    internal TokenProvider? Tokens { get; init; }

    /// <summary>How long one attempt to connect may take. Default 5 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    public ReconnectDelay Delay { get; init; } = new();

    /// <summary>
    /// The number of waiters that <c>locks</c> lists for each lock, and of candidates that <c>elections</c> lists for each election. Null lists all.
    /// <see cref="LockView.WaiterCount"/> and <see cref="ElectionView.WaitingCount"/> have the totals.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public int? MaxWaiters
    {
        get;
        init => field = NotNegative(value, nameof(MaxWaiters));
    }

    /// <summary>The number of holders that <c>locks</c> lists for each lock. Null lists all. <see cref="LockView.HolderCount"/> has the total.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public int? MaxHolders
    {
        get;
        init => field = NotNegative(value, nameof(MaxHolders));
    }

    internal ValueTask<string?> TokenAsync(CancellationToken cancellation) => Tokens?.Invoke(cancellation) ?? new(AccessToken());

    private static int? NotNegative(int? value, string name)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(value ?? 0, name);
        return value;
    }
}
