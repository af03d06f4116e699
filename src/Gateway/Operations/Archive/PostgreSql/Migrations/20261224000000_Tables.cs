using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Quorate.Gateway.Operations.Archive.PostgreSql.Migrations;

/// <summary>The initial schema. Released databases have recorded this id, so neither the id nor the schema may change.</summary>
[DbContext(typeof(ArchiveContext))]
[Migration("20261224000000_Tables")]
internal sealed class TablesMigration : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder)
    {
        migrationBuilder.CreateTable(
            "positions",
            table => new { name = table.Column<string>("text"), value = table.Column<long>("bigint") },
            constraints: table => table.PrimaryKey("positions_pkey", row => row.name));
        migrationBuilder.CreateTable(
            "series",
            table => new
            {
                id = table.Column<long>("bigint"),
                region = table.Column<string>("text"),
                name = table.Column<string>("text"),
                text = table.Column<string>("text"),
            },
            constraints: table => table.PrimaryKey("series_pkey", row => row.id));
        migrationBuilder.CreateIndex("series_by_name", "series", ["name", "region"]);

        // EF Core has no operation for a partitioned table.
        migrationBuilder.Sql("""
            CREATE TABLE points (
                step integer, series bigint, at bigint, min float8 NOT NULL, max float8 NOT NULL,
                sum float8 NOT NULL, count integer NOT NULL, last float8 NOT NULL, last_at bigint NOT NULL,
                PRIMARY KEY (step, series, at)) PARTITION BY LIST (step);
            CREATE TABLE points_1 PARTITION OF points FOR VALUES IN (1) PARTITION BY RANGE (at);
            CREATE TABLE points_10 PARTITION OF points FOR VALUES IN (10) PARTITION BY RANGE (at);
            CREATE TABLE points_60 PARTITION OF points FOR VALUES IN (60) PARTITION BY RANGE (at);
            CREATE TABLE points_3600 PARTITION OF points FOR VALUES IN (3600) PARTITION BY RANGE (at);
            CREATE TABLE records (kind text, region text, at bigint, key text COLLATE "C", body text NOT NULL, PRIMARY KEY (kind, region, at, key))
                PARTITION BY RANGE (at);
            """);
    }
}
