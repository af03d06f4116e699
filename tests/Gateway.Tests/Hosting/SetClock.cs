namespace Quorate.Gateway.Tests.Hosting;

/// <summary>A wall clock that says what the test wants.</summary>
internal sealed class SetClock : TimeProvider
{
    public DateTimeOffset Now { get; set; } = DateTimeOffset.UtcNow;

    public override DateTimeOffset GetUtcNow() => Now;
}
