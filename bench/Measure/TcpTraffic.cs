using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorate.Bench.Measure;

/// <summary>The kernel's counters for the open TCP connections of one process, as <c>ss</c> reports them.</summary>
/// <param name="Connections">By local address and peer: the data segments sent, and the bytes received.</param>
internal sealed record TcpTraffic(Dictionary<string, (long Segments, long Bytes)> Connections)
{
    /// <exception cref="BenchException">The process has no connection, or this kernel does not report it.</exception>
    public static TcpTraffic Of(int process)
    {
        using var ss = Process.Start(new ProcessStartInfo("ss", ["-t", "--info", "--numeric", "--processes", "--oneline"]) { RedirectStandardOutput = true });
        var connections = ss!.StandardOutput.ReadToEnd().Split('\n').Where(line => line.Contains($"pid={process},", StringComparison.Ordinal)).ToDictionary(
            line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[3..5]),
            line => (Counter(line, "data_segs_out"), Counter(line, "bytes_received")));
        return connections.Count > 0 ? new(connections) : throw new BenchException($"ss reports no connection of process {process}.");
    }

    /// <summary>Connections that have closed in between are not counted.</summary>
    public (long Segments, long Bytes) Since(TcpTraffic before) => (
        Connections.Sum(each => each.Value.Segments - before.Connections.GetValueOrDefault(each.Key).Segments),
        Connections.Sum(each => each.Value.Bytes - before.Connections.GetValueOrDefault(each.Key).Bytes));

    /// <summary><c>ss</c> omits a counter that is zero.</summary>
    private static long Counter(string line, string name) =>
        Regex.Match(line, $@" {name}:(\d+)") is { Success: true } found ? long.Parse(found.Groups[1].Value, CultureInfo.InvariantCulture) : 0;
}
