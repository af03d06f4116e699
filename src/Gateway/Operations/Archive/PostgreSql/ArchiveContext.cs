using Microsoft.EntityFrameworkCore;
using Npgsql;
using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Gateway.Operations.Archive.PostgreSql.Migrations;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive.PostgreSql;

/// <summary>The EF Core model of the PostgreSQL archive. A change needs a migration and an updated <see cref="ArchiveContextModelSnapshot"/>.</summary>
internal sealed class ArchiveContext(string connection) : DbContext
{
    public DbSet<BlockRow> Blocks => Set<BlockRow>();

    public DbSet<RecordRow> Records => Set<RecordRow>();

    public DbSet<PositionRow> Positions => Set<PositionRow>();

    /// <remarks>The archive leaves no session state, and the reset command would go to an arbitrary server connection behind a transaction pooler.</remarks>
    public static string WithoutReset(string connection) =>
        new NpgsqlConnectionStringBuilder(connection) { NoResetOnClose = true }.ToString();

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder
        .UseNpgsql(WithoutReset(connection))
        .UseQueryTrackingBehavior(QueryTrackingBehavior.NoTracking);

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        // The tables series and points are empty. A gateway of 0.9.0 queries them during a rolling upgrade.
        modelBuilder.Entity<SeriesRow>(series =>
        {
            series.ToTable("series").HasKey(row => row.Id).HasName("series_pkey");
            series.Property(row => row.Id).ValueGeneratedNever();
            series.HasIndex(row => new { row.Name, row.Region }).HasDatabaseName("series_by_name");
        });
        modelBuilder.Entity<RecordRow>(records =>
        {
            records.ToTable("records").HasKey(row => new { row.Kind, row.Region, row.At, row.Key }).HasName("records_pkey");

            // The order of keys must not depend on the database's locale.
            records.Property(row => row.Key).UseCollation("C");
        });
        modelBuilder.Entity<BlockRow>().ToTable("blocks")
            .HasKey(row => new { row.Step, row.At, row.Metric, row.Part }).HasName("blocks_pkey");
        modelBuilder.Entity<PointRow>().ToTable("points").HasKey(row => new { row.Step, row.Series, row.At }).HasName("points_pkey");
        modelBuilder.Entity<PositionRow>().ToTable("positions").HasKey(row => row.Name).HasName("positions_pkey");

        foreach (var column in modelBuilder.Model.GetEntityTypes().SelectMany(table => table.GetProperties()))
        {
            column.SetColumnName(JsonNamingPolicy.SnakeCaseLower.ConvertName(column.Name));
        }
    }
}
