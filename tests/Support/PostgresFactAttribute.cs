namespace Quorate.Testing;

/// <summary>A test that needs PostgreSQL on this machine. See <see cref="LocalServer.WhySkipped"/>.</summary>
internal sealed class PostgresFactAttribute : ServerFactAttribute
{
    public PostgresFactAttribute(params string[] programs) => Skip = LocalPostgres.WhyMissing ?? LocalServer.WhyMissing(programs);
}
