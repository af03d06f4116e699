using System.Globalization;

namespace Quorate.Node.Transport;

/// <summary>How many files and sockets this process may have open. At the limit not even the log can go on, so connections are bounded far below it.</summary>
public static class OpenFiles
{
    /// <summary>Where the limit cannot be asked for: the lowest that systems commonly set.</summary>
    private const int Assumed = 1024;

    private const string LimitsFile = "/proc/self/limits";
    private const string LimitName = "Max open files";

    public static int Limit { get; } = Read();

    /// <summary>
    /// What a program has to say, and end, when it may open fewer than <paramref name="least"/>; null when that is enough. To be asked before anything else: the libraries that
    /// the runtime loads are files too, and the first that cannot be opened ends the process, whatever it is doing.
    /// </summary>
    public static string? Lack(int least) => Limit >= least
        ? null
        : $"The open file limit is {Limit}, but this process needs {least}. Raise the limit (ulimit -n).";

    private static int Read()
    {
        if (!File.Exists(LimitsFile))
        {
            return Assumed;
        }

        // "Max open files            1024                 1048576              files": the first number is the one in force.
        var line = File.ReadLines(LimitsFile).FirstOrDefault(line => line.StartsWith(LimitName, StringComparison.Ordinal));
        var value = line?[LimitName.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0];
        return long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var limit) ? (int)Math.Min(limit, int.MaxValue) : Assumed;
    }
}
