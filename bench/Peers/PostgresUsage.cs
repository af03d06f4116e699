using System.Globalization;

namespace Quorate.Bench.Peers;

/// <summary>What a PostgreSQL server has consumed since it started.</summary>
internal sealed class PostgresUsage(LocalPostgres postgres, string postmaster)
{
    private const double TicksPerSecond = 100;

    public static async Task<PostgresUsage> OfAsync(LocalPostgres postgres)
    {
        var file = (string)(await postgres.QueryAsync("SELECT pg_read_file('postmaster.pid')"))!;
        return new(postgres, file.Split('\n')[0]);
    }

    public async Task<double> WalBytesAsync() =>
        (double)(await postgres.QueryAsync("SELECT (pg_current_wal_lsn() - '0/0')::float8"))!;

    /// <summary>Of the postmaster and its children, including those that have ended.</summary>
    public double CpuSeconds() => Directory.GetDirectories("/proc").Sum(TicksOf) / TicksPerSecond;

    private double TicksOf(string directory)
    {
        var id = Path.GetFileName(directory);
        if (!id.All(char.IsAsciiDigit))
        {
            return 0;
        }

        try
        {
            // See proc_pid_stat(5). The fields after the name begin with the state and the parent.
            var fields = File.ReadAllText(Path.Combine(directory, "stat")).Split(") ")[^1].Split(' ');
            var isServer = id == postmaster || fields[1] == postmaster;
            return isServer ? fields[11..15].Sum(ticks => double.Parse(ticks, CultureInfo.InvariantCulture)) : 0;
        }
        catch (IOException)
        {
            // The process has ended.
            return 0;
        }
    }
}
