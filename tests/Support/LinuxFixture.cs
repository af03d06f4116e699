namespace Quorate.Testing;

/// <summary>A fixture that starts only on Linux. xUnit starts a fixture even if all of its tests are skipped.</summary>
public abstract class LinuxFixture : IAsyncLifetime
{
    public abstract Task InitializeAsync();

    public abstract Task DisposeAsync();

    Task IAsyncLifetime.InitializeAsync() => Needs.IsLinux ? InitializeAsync() : Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => Needs.IsLinux ? DisposeAsync() : Task.CompletedTask;
}
