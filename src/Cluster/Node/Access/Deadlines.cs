namespace Quorate.Node.Access;

/// <summary>
/// Lets a test fixture lengthen the short deadlines of one gateway. Otherwise every request of a test would also assert
/// that the machine is fast. Pass each deadline of a few seconds through <see cref="Of"/>, but no interval or pause.
/// </summary>
internal sealed class Deadlines
{
    /// <summary>The configuration key of <see cref="MinimumMs"/>. It is not a public setting.</summary>
    public const string Setting = "Internal:MinDeadlineMs";

    /// <summary>Zero in production.</summary>
    public int MinimumMs { get; set; }

    public TimeSpan Of(TimeSpan deadline)
    {
        if (deadline.TotalMilliseconds < MinimumMs)
        {
            return TimeSpan.FromMilliseconds(MinimumMs);
        }

        return deadline;
    }
}
