using Quorate.Node.Hosting;

namespace Quorate.Node.Tests.Hosting;

public sealed class SnapshotPolicyTests
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(49_999, 31, 0, false)]
    [InlineData(50_000, 5, 0, true)]
    [InlineData(100, 32, 30, true)]
    [InlineData(100, 32, 60, false)]
    [InlineData(100, 60, 60, true)]
    [InlineData(100, 64, 100, true)]
    [InlineData(100, 32, 400, false)]
    [InlineData(50_000, 15, 400, false)]
    [InlineData(100, 200, 400, true)]
    [InlineData(2_000_000, 70, 400, true)]
    public void The_interval_grows_with_the_last_snapshot(int entries, long logMiB, long snapshotMiB, bool isDue) =>
        Assert.Equal(isDue, new SnapshotPolicy().IsDueAfter(entries, logMiB * MiB, snapshotMiB * MiB));

    [Fact]
    public void The_log_of_a_large_state_stays_within_a_sixth_of_the_memory()
    {
        var policy = new MemoryPlan(6000 * MiB).Fit(new SnapshotPolicy());

        Assert.Equal(250 * MiB, policy.IntervalBytes(1800 * MiB));
        Assert.Equal(1000 * MiB, policy.LogBytes(1800 * MiB));
    }

    [Fact]
    public void A_small_disk_shortens_the_interval() => Assert.Equal(100 * MiB, new SnapshotPolicy().On(1600 * MiB).IntervalBytes(400 * MiB));
}
