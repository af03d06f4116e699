using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Quorate.Contracts;

/// <summary>
/// The stopwatch by which both sides measure leases. It also counts while the machine sleeps: a holder whose clock stood still would believe that it
/// has what the servers gave to somebody else, and a leader that wakes up would count on promises that have ended.
/// </summary>
/// <remarks>
/// On Linux, CLOCK_BOOTTIME: unlike CLOCK_MONOTONIC, which <see cref="Stopwatch"/> uses, it includes time in suspend; neither is ever set, and both go
/// on while a process is stopped. On macOS, CLOCK_MONOTONIC_RAW has the same properties.
/// Elsewhere the system's own stopwatch, which on Windows includes sleep as well. A virtual machine that is frozen from
/// outside may see neither clock move: that is what fencing tokens are for.
/// </remarks>
public sealed class BootClock : TimeProvider
{
    private const int ClockBootTime = 7;
    private const int MacClockMonotonicRaw = 4;
    private const long NanosecondsPerTick = 100;

    public static readonly BootClock Instance = new();

    private BootClock()
    {
    }

    /// <summary>Time since some moment before this process started; never goes back.</summary>
    public static TimeSpan Now
    {
        get
        {
            if (!OperatingSystem.IsLinux() && !OperatingSystem.IsMacOS())
            {
                return Stopwatch.GetElapsedTime(0);
            }

            var result = ReadClock(OperatingSystem.IsLinux() ? ClockBootTime : MacClockMonotonicRaw, out var time);
            if (result != 0)
            {
                throw new Win32Exception(Marshal.GetLastPInvokeError(), "The monotonic clock cannot be read");
            }

            return new TimeSpan((time.Seconds * TimeSpan.TicksPerSecond) + (time.Nanoseconds / NanosecondsPerTick));
        }
    }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Now.Ticks;

    [DllImport("libc", EntryPoint = "clock_gettime", SetLastError = true)]
    private static extern int ReadClock(int clock, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    private struct TimeSpec
    {
        public nint Seconds;
        public nint Nanoseconds;
    }
}
