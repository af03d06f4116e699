namespace Quorate.Gateway.Backends.Adapters;

/// <summary>
/// The clock for what no injected clock can speed up: the duration and the deadline of real I/O, the wait for another process, and
/// everything within the Kafka worker. A jump of <see cref="Budget.Time"/> therefore never fails a request in flight.
/// </summary>
internal static class RealTime
{
    public static TimeProvider Clock => TimeProvider.System;
}
