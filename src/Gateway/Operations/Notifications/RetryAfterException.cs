namespace Quorate.Gateway.Operations.Notifications;

/// <summary>A failed HTTP request whose receiver asks for a pause before the next one.</summary>
internal sealed class RetryAfterException(string message, TimeSpan delay)
    : Exception($"{message} The next attempt waits {delay.TotalSeconds:0} s.")
{
    /// <summary>A receiver must not be able to mute its channel for long.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(10);

    public TimeSpan Delay => delay;

    /// <summary>Adds the delay that a response asks for to its failure. A date is compared with the server's own clock, if the response has it.</summary>
    public static Exception Wrap(Exception failure, HttpResponseMessage response, DateTimeOffset now) =>
        (response.Headers.RetryAfter?.Delta ?? response.Headers.RetryAfter?.Date - (response.Headers.Date ?? now)) is { Ticks: > 0 } asked
            ? new RetryAfterException(failure.Message, asked < MaxDelay ? asked : MaxDelay)
            : failure;
}
