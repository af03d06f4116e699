namespace Quorate.Testing;

/// <summary>A test that needs PostgreSQL on this machine. See <see cref="LocalServer.WhySkipped"/>.</summary>
internal sealed class PostgresFactAttribute : FactAttribute
{
    public PostgresFactAttribute() => Skip = LocalPostgres.WhyMissing;
}
