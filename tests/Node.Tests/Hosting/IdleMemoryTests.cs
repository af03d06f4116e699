using Quorate.Node.Hosting;

namespace Quorate.Node.Tests.Hosting;

public sealed class IdleMemoryTests
{
    private const long IdleBytes = 2 << 20;

    /// <summary>One character per interval. Work: a burst (B) or a quarter of one (q). Collections: only in the background (b), or releasing (R).</summary>
    [Theory]
    [InlineData("..........", "..........")]
    [InlineData("B.........", "....R.....")]
    [InlineData("qqq.......", "..........")]
    [InlineData("qq.qq.....", "........R.")]
    [InlineData("B...q...q.", "..........")]
    [InlineData("B....B....", "....R....R")]
    public void Memory_is_released_once_after_a_burst(string work, string collections) => Assert.Equal(collections, Run(work, markMs: 10, liveMiB: 100));

    [Theory]
    [InlineData(50, 10)]
    [InlineData(1, 300)]
    public void A_heap_with_many_objects_or_bytes_is_not_compacted(int markMs, long liveMiB) => Assert.Equal("....bbb...", Run("B.........", markMs, liveMiB));

    [Fact]
    public void A_heap_that_is_too_large_is_measured_again_only_after_allocating_its_size() =>
        Assert.Equal("....bbb..............bbb", Run("B......B......BBBB......", markMs: 1, liveMiB: 300));

    private static string Run(string work, int markMs, long liveMiB)
    {
        var heap = new FakeHeap(TimeSpan.FromMilliseconds(markMs), liveMiB << 20);
        using var memory = new IdleMemory(heap, IdleBytes, maxPause: TimeSpan.FromMilliseconds(125));
        return string.Concat(work.Select(interval =>
        {
            heap.AllocatedBytes += interval switch { 'B' => IdleMemory.BurstBytes, 'q' => IdleMemory.BurstBytes / 4, _ => IdleBytes - 1 };
            heap.Collection = '.';
            memory.OnInterval();
            return heap.Collection;
        }));
    }

    private sealed class FakeHeap(TimeSpan mark, long liveBytes) : IdleMemory.IHeap
    {
        public long AllocatedBytes { get; set; }

        public char Collection { get; set; }

        public (TimeSpan Duration, long LiveBytes) CollectInBackground(TimeSpan limit)
        {
            Collection = 'b';
            return (mark, liveBytes);
        }

        public void CompactAndRelease() => Collection = 'R';
    }
}
