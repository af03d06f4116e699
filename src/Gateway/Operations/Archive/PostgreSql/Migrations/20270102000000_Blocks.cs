using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Quorate.Gateway.Operations.Archive.PostgreSql.Migrations;

/// <summary>It changes no existing table, so gateways of earlier releases keep working.</summary>
[DbContext(typeof(ArchiveContext))]
[Migration("20270102000000_Blocks")]
internal sealed class BlocksMigration : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.CreateTable(
        "blocks",
        table => new
        {
            step = table.Column<int>("integer"),
            at = table.Column<long>("bigint"),
            metric = table.Column<long>("bigint"),
            part = table.Column<int>("integer"),
            data = table.Column<byte[]>("bytea"),
        },
        constraints: table => table.PrimaryKey("blocks_pkey", row => new { row.step, row.at, row.metric, row.part }));
}
