namespace Quorate.Testing;

/// <summary>
/// Copies the exceptions that gateways log to the output of the test run. A response with status 500 has only a trace id,
/// so a failed test cannot show the cause. <c>test.sh</c> repeats these lines in its report.
/// </summary>
internal static class GatewayErrors
{
    public const string Prefix = "gateway error | ";

    public static void Report(string entry) => Console.Error.WriteLine(Prefix + entry.ReplaceLineEndings("\n" + Prefix));

    /// <summary>Reports a line from a gateway process if it is an error with an exception.</summary>
    public static void Inspect(string? line)
    {
        if (line is not null && line.Contains(" fail: ") && line.Contains("Exception") && !IsRejection(line))
        {
            // The gateway writes each entry on one line.
            Report(line.Replace("    at ", "\n   at "));
        }
    }

    /// <summary>The hub rejects a request with a HubException, which the caller receives.</summary>
    private static bool IsRejection(string line) => line.Contains(".HubException: ");

    /// <summary>Inspects the remaining output of a gateway process.</summary>
    public static async Task InspectAsync(StreamReader output)
    {
        while (await output.ReadLineAsync() is { } line)
        {
            Inspect(line);
        }
    }
}
