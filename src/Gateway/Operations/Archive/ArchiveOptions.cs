using Npgsql;
using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Archive;

/// <param name="Connection">Of a PostgreSQL, read for each use so that a new password needs no restart; null: SQLite in <paramref name="Directory"/>.</param>
/// <param name="Interval">How often what was measured goes to the buffer, and from there to the database.</param>
/// <param name="Days">How long everything but series is kept.</param>
/// <param name="AuditWrites">Whether the audit of ordinary writes is taken in too, and not only acts, sign-ins and refusals.</param>
internal sealed record ArchiveOptions(bool Enabled, string Directory, Func<string>? Connection, long BufferBytes, TimeSpan Interval, int Days, bool AuditWrites)
{
    /// <summary>Of the file of SQLite, which shares its disk with embedded nodes.</summary>
    public long MaxBytes { get; init; } = 2L << 30;

    /// <exception cref="StartupException">A setting is wrong; lists all that are.</exception>
    public static ArchiveOptions Read(IConfiguration configuration)
    {
        var errors = new List<string>();
        var (given, file) = (configuration[Secrets.Archive], configuration[Secrets.FileOf(Secrets.Archive)]);
        try
        {
            _ = new NpgsqlConnectionStringBuilder(given);
        }
        catch (ArgumentException)
        {
            errors.Add($"{Secrets.Archive} must be a connection string of PostgreSQL, such as Host=db;Database=quorate;Username=quorate;Password=….");
        }

        var options = new ArchiveOptions(
            Enabled: Flag("Archive:Enabled", true),
            Directory: Path.Combine(GatewayConfiguration.DataDirectory(configuration), "archive"),
            Connection: string.IsNullOrEmpty(given) ? null : () => string.IsNullOrEmpty(file) ? given : Node.Storage.SavedText.ReadSecret(file),
            BufferBytes: Number("Archive:BufferBytes", 256 << 20, 1 << 20, 1L << 36),
            Interval: TimeSpan.FromMilliseconds(Number("Archive:IntervalMs", 5000, 100, 60_000)),
            Days: (int)Number("Archive:Days", 30, 1, 3650),
            AuditWrites: Flag("Archive:AuditWrites", false));
        options = options with { MaxBytes = Number("Archive:MaxBytes", options.MaxBytes, 16 << 20, 1L << 40) };
        return errors.Count == 0 ? options : throw new StartupException(errors);

        bool Flag(string key, bool otherwise) => Setting(key, otherwise, _ => true, "true or false");

        long Number(string key, long otherwise, long least, long most) => Setting(key, otherwise, number => number >= least && number <= most, $"a number from {least} to {most}");

        T Setting<T>(string key, T otherwise, Predicate<T> isValid, string what)
            where T : struct, IParsable<T>
        {
            if (configuration[key] is not { Length: > 0 } text)
            {
                return otherwise;
            }

            if (T.TryParse(text, CultureInfo.InvariantCulture, out var value) && isValid(value))
            {
                return value;
            }

            errors.Add($"{key} must be {what}, but is '{text}'.");
            return otherwise;
        }
    }
}
