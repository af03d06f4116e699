using Npgsql;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Gateway.Operations.Archive;

/// <param name="Connection">Of a PostgreSQL, read for each use so that a new password needs no restart; null: SQLite in <paramref name="Directory"/>.</param>
/// <param name="Interval">How often what was measured goes to the buffer, and from there to the database.</param>
/// <param name="Days">How long everything but series is kept.</param>
/// <param name="AuditWrites">Whether the audit of ordinary writes is taken in too, and not only acts, sign-ins and refusals.</param>
internal sealed record ArchiveOptions(bool Enabled, string Directory, Func<string>? Connection, long BufferBytes, TimeSpan Interval, int Days, bool AuditWrites)
{
    /// <summary>Of the file of SQLite, which shares its disk with embedded nodes.</summary>
    public long MaxBytes { get; init; } = GatewaySettings.ArchiveMaxBytes.Preset!.Value;

    /// <summary>The time between two history snapshots, and between two snapshots of the overview: 12 intervals, at most 1 minute.</summary>
    public TimeSpan SnapshotInterval => TimeSpan.FromSeconds(Math.Min(60, Interval.TotalSeconds * 12));

    /// <exception cref="StartupException">A setting is wrong; lists all that are.</exception>
    public static ArchiveOptions Read(IConfiguration configuration)
    {
        var errors = new List<string>();
        var (given, file) = (configuration[Secrets.Archive], configuration[Secrets.FileOf(Secrets.Archive)]);
        if (!string.IsNullOrEmpty(given) && !IsConnectionString(given))
        {
            errors.Add($"{Secrets.Archive} must be a PostgreSQL connection string, such as Host=db;Database=quorate;Username=quorate;Password=….");
        }

        var options = new ArchiveOptions(
            Enabled: GatewaySettings.ArchiveEnabled.Read(configuration, errors),
            Directory: Path.Combine(GatewayConfiguration.DataDirectory(configuration), "archive"),
            Connection: string.IsNullOrEmpty(given) ? null : () => string.IsNullOrEmpty(file) ? given : Node.Storage.SecretText.ReadSecret(file),
            BufferBytes: GatewaySettings.ArchiveBufferBytes.Read(configuration, errors),
            Interval: TimeSpan.FromMilliseconds(GatewaySettings.ArchiveIntervalMs.Read(configuration, errors)),
            Days: (int)GatewaySettings.ArchiveDays.Read(configuration, errors),
            AuditWrites: GatewaySettings.ArchiveAuditWrites.Read(configuration, errors));
        options = options with { MaxBytes = GatewaySettings.ArchiveMaxBytes.Read(configuration, errors) };
        return errors.Count == 0 ? options : throw new StartupException(errors);
    }

    /// <summary>A method of its own, so that a gateway without PostgreSQL does not load the driver.</summary>
    private static bool IsConnectionString(string text)
    {
        try
        {
            _ = new NpgsqlConnectionStringBuilder(text);
            return true;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }
}
