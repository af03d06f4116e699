using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>
/// A group that reads in cycles from a stream with one entry a second. Its observation is what Redis would report.
/// </summary>
/// <param name="Phase">The second of one of its reads.</param>
/// <param name="WorkSeconds">The time from a read to its acknowledgement.</param>
internal sealed record SlowStreamGroup(string Name, int Interval, int Phase, int WorkSeconds = 0)
{
    /// <summary>The entries before the day, which is the second 0.</summary>
    private const int Earlier = 10 * SimulatedDay.Seconds;

    public ReaderObservation RowAt(DateTimeOffset midnight, int second)
    {
        var idle = (second - Phase + Earlier) % Interval;
        var readAt = second - idle;
        var pending = idle < WorkSeconds ? Interval : 0;
        var done = readAt - pending;
        var position = new PartitionObservation(
            0, Earlier + done, Earlier + second, midnight.AddSeconds(done + 1), $"{readAt}-0, {pending} pending");
        return new(Name, "group", "clicks", "records", idle < 60 ? 1 : 0, [position])
        {
            Pending = pending,
            ConsumerCount = 1,
            Consumers = [new("worker", pending, midnight.AddSeconds(readAt))],
        };
    }
}
