namespace Quorate.Cli;

/// <summary>Detects one value that an encoder wrapped into lines. Each of those lines is valid base64, and would become a broken record.</summary>
internal static class WrappedBase64
{
    /// <summary>More lines than the largest record has.</summary>
    private const int MaxHeldLines = 100_000;

    /// <summary>The widths of GNU coreutils and MIME, of OpenSSL, and of Ruby.</summary>
    private static readonly int[] Widths = [76, 64, 60];

    /// <summary>An encoder writes its whole output at once. Input that takes longer is a live pipe.</summary>
    private static readonly TimeSpan MaxLookAhead = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the lines. Lines of equal length are records, such as digests, and cause only a warning.</summary>
    /// <exception cref="ExitException">The input is complete, and only its last line is shorter. No line was returned.</exception>
    public static IEnumerable<string> Reject(IEnumerable<string> lines)
    {
        var reader = lines.GetEnumerator();
        List<string> held = [];
        var next = Task.Run(reader.MoveNext);
        var hasMore = next.GetAwaiter().GetResult();
        var deadline = Task.Delay(MaxLookAhead);
        while (hasMore && Continues(held, reader.Current))
        {
            held.Add(reader.Current);
            next = Task.Run(reader.MoveNext);
            if (Task.WaitAny(deadline, next) == 0)
            {
                Warn(held[0].Length);
                break;
            }

            hasMore = next.GetAwaiter().GetResult();
        }

        if (!hasMore && held.Count > 1)
        {
            RequireEqualLengths(held);
        }

        foreach (var line in held)
        {
            yield return line;
        }

        for (hasMore = next.GetAwaiter().GetResult(); hasMore; hasMore = reader.MoveNext())
        {
            yield return reader.Current;
        }
    }

    private static void RequireEqualLengths(List<string> lines)
    {
        var width = lines[0].Length;
        if (lines[^1].Length < width)
        {
            throw new ExitException(Exit.Usage, $"The input looks like one value that is wrapped at {width} characters. "
                + "Encode it with 'base64 -w0', or pass --lines if each line is a record.");
        }

        Warn(width);
    }

    private static void Warn(int width) => Call.Complain(
        $"Each line of {width} characters becomes a record. For one value, use 'base64 -w0'. --lines omits this warning.");

    private static bool Continues(List<string> held, string line)
    {
        if (held is [])
        {
            return Widths.Contains(line.Length) && !line.EndsWith('=');
        }

        var width = held[0].Length;
        return held.Count < MaxHeldLines && held[^1].Length == width && !held[^1].EndsWith('=') && line.Length <= width;
    }
}
