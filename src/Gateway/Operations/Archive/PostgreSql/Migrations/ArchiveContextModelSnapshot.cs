using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Quorate.Gateway.Operations.Archive.PostgreSql.Migrations;

/// <summary>The model after the last migration. EF Core compares it with <see cref="ArchiveContext"/> to find changes that lack a migration.</summary>
[DbContext(typeof(ArchiveContext))]
internal sealed class ArchiveContextModelSnapshot : ModelSnapshot
{
    protected override void BuildModel(ModelBuilder modelBuilder)
    {
        modelBuilder.HasAnnotation("ProductVersion", "10.0.15").HasAnnotation("Relational:MaxIdentifierLength", 63).UseIdentityByDefaultColumns();

        modelBuilder.Entity("Quorate.Gateway.Operations.Archive.Blocks.BlockRow", entity =>
        {
            entity.Property<int>("Step").HasColumnType("integer").HasColumnName("step");
            entity.Property<long>("At").HasColumnType("bigint").HasColumnName("at");
            entity.Property<long>("Metric").HasColumnType("bigint").HasColumnName("metric");
            entity.Property<int>("Part").HasColumnType("integer").HasColumnName("part");
            entity.Property<byte[]>("Data").IsRequired().HasColumnType("bytea").HasColumnName("data");
            entity.HasKey("Step", "At", "Metric", "Part").HasName("blocks_pkey");
            entity.ToTable("blocks");
        });

        modelBuilder.Entity("Quorate.Gateway.Operations.Archive.PointRow", entity =>
        {
            entity.Property<int>("Step").HasColumnType("integer").HasColumnName("step");
            entity.Property<long>("Series").HasColumnType("bigint").HasColumnName("series");
            entity.Property<long>("At").HasColumnType("bigint").HasColumnName("at");
            entity.Property<double>("Min").HasColumnType("double precision").HasColumnName("min");
            entity.Property<double>("Max").HasColumnType("double precision").HasColumnName("max");
            entity.Property<double>("Sum").HasColumnType("double precision").HasColumnName("sum");
            entity.Property<int>("Count").HasColumnType("integer").HasColumnName("count");
            entity.Property<double>("Last").HasColumnType("double precision").HasColumnName("last");
            entity.Property<long>("LastAt").HasColumnType("bigint").HasColumnName("last_at");
            entity.HasKey("Step", "Series", "At").HasName("points_pkey");
            entity.ToTable("points");
        });

        modelBuilder.Entity("Quorate.Gateway.Operations.Archive.PositionRow", entity =>
        {
            entity.Property<string>("Name").HasColumnType("text").HasColumnName("name");
            entity.Property<long>("Value").HasColumnType("bigint").HasColumnName("value");
            entity.HasKey("Name").HasName("positions_pkey");
            entity.ToTable("positions");
        });

        modelBuilder.Entity("Quorate.Gateway.Operations.Archive.SeriesRow", entity =>
        {
            entity.Property<long>("Id").HasColumnType("bigint").HasColumnName("id");
            entity.Property<string>("Region").IsRequired().HasColumnType("text").HasColumnName("region");
            entity.Property<string>("Name").IsRequired().HasColumnType("text").HasColumnName("name");
            entity.Property<string>("Text").IsRequired().HasColumnType("text").HasColumnName("text");
            entity.HasKey("Id").HasName("series_pkey");
            entity.HasIndex("Name", "Region").HasDatabaseName("series_by_name");
            entity.ToTable("series");
        });

        modelBuilder.Entity("Quorate.Server.Platform.Records.RecordRow", entity =>
        {
            entity.Property<string>("Kind").HasColumnType("text").HasColumnName("kind");
            entity.Property<string>("Region").HasColumnType("text").HasColumnName("region");
            entity.Property<long>("At").HasColumnType("bigint").HasColumnName("at");
            entity.Property<string>("Key").HasColumnType("text").HasColumnName("key").UseCollation("C");
            entity.Property<string>("Body").IsRequired().HasColumnType("text").HasColumnName("body");
            entity.HasKey("Kind", "Region", "At", "Key").HasName("records_pkey");
            entity.ToTable("records");
        });
    }
}
