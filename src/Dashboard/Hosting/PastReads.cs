namespace Quorate.Dashboard.Hosting;

internal static class PastReads
{
    /// <summary>Reads archived data. A time that was not recorded is a result, not a failure.</summary>
    public static async Task<(bool IsUnrecorded, string? Failure)> TryAsync(Func<Task> read, Text text)
    {
        try
        {
            await read();
            return (false, null);
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            return exception is QuorateException { Code: ErrorCodes.NotArchived } ? (true, null) : (false, Failures.Describe(exception, text));
        }
    }
}
