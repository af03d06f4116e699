namespace Quorate.Testing;

/// <summary>A test that needs Redis and a library of <see cref="ScriptedJobDriver"/>.</summary>
internal sealed class JobLibraryFactAttribute : ServerFactAttribute
{
    public JobLibraryFactAttribute(string library, string server = "redis-server") =>
        Skip = ScriptedJobDriver.WhyMissing(library) ?? (LocalServer.IsOnPath(server) ? null : $"{server} is not installed");
}
