namespace Quorate.Dashboard.Hosting;

internal static class PastReads
{
    /// <summary>Reads archived data. A time that was not recorded is a result, not a failure.</summary>
    /// <returns>The absence is one of <see cref="SnapshotAbsences"/>, or null.</returns>
    public static async Task<(string? Absence, string? Failure)> TryAsync(Func<Task> read, Text text)
    {
        try
        {
            await read();
            return (null, null);
        }
        catch (QuorateException missing) when (missing.Code == ErrorCodes.NotArchived)
        {
            if (missing.Problem.Extensions?.TryGetValue(SnapshotAbsences.ProblemMember, out var absence) == true)
            {
                return (absence.ToString(), null);
            }

            return (SnapshotAbsences.NotRecorded, null);
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            return (null, Failures.Describe(exception, text));
        }
    }
}
