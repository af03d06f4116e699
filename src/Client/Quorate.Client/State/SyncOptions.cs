namespace Quorate.Client;

/// <summary>How state is shared.</summary>
public sealed record SyncOptions
{
    /// <summary>
    /// Prefix of every topic, with a slash between, so that applications can share a backend. Default: <c>app</c>.
    /// </summary>
    public string Namespace { get; init; } = "app";

    /// <summary>How often each value is read again in case a message was missed; default 5 s.</summary>
    public TimeSpan RefreshInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Receives failed refreshes, lost subscriptions and values that cannot be read. The handle continues. Null (default):
    /// standard error.
    /// </summary>
    public Action<Exception>? OnError { get; init; }

    /// <summary>How often an update is tried while other processes change the value; default 32.</summary>
    public int MaxAttempts { get; init; } = 32;

    /// <summary>The pause after the first conflict; it doubles with each further one, up to <see cref="MaxBackoff"/>.</summary>
    public TimeSpan MinBackoff { get; init; } = TimeSpan.FromMilliseconds(2);

    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromMilliseconds(250);
}
