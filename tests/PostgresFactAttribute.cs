namespace Quorate.Testing;

/// <summary>A test that needs PostgreSQL on this machine. Where it is missing the test is skipped, except with <c>CI=true</c>, where it fails.</summary>
internal sealed class PostgresFactAttribute : FactAttribute
{
    public PostgresFactAttribute() => Skip = LocalPostgres.WhyMissing;
}
