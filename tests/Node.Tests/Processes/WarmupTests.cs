using Quorate.Node.Commands;

namespace Quorate.Node.Tests.Processes;

[Trait("Category", "Slow")]
public sealed class WarmupTests
{
    [Fact]
    public void Run_Failover_ComesToItsEnd() => Assert.True(Warmup.Run());
}
