using Quorate.Gateway.Consortium.Anchoring;
using Quorate.Tendermint.Chain;

namespace Quorate.Gateway.Tests.Anchoring;

public sealed class AnchorTests
{
    [Fact]
    public void Path_ProvesItsHeader_AtItsOwnHeightOnly()
    {
        for (var count = 1; count <= 17; count++)
        {
            var headers = HeadersOf(10, count);
            var anchor = Anchor.Of(10, headers);
            for (var position = 0; position < count; position++)
            {
                var (header, path) = (headers[position], Anchor.PathOf(headers, position));

                Assert.Equal([10 + position], Enumerable.Range(9, count + 2).Where(height => anchor.Proves(height, header, path)));
                Assert.False(anchor.Proves(10 + position, HeaderOf(0), path));
                Assert.False(anchor.Proves(10 + position, header, [header, .. path]));
            }
        }
    }

    [Fact]
    public void Path_ThatEndsEarly_ProvesNothing() =>
        Assert.False(new Anchor(1, 4, default, Merkle.Node(default, HeaderOf(9))).Proves(1, HeaderOf(1), [HeaderOf(9)]));

    [Fact]
    public void LastHeader_MustBeThePostedOne() => Assert.False((Anchor.Of(1, [HeaderOf(1)]) with { Header = HeaderOf(2) }).Proves(1, HeaderOf(1), []));

    [Theory]
    [InlineData(1, Anchor.MaxBlocks, true)]
    [InlineData(1, Anchor.MaxBlocks + 1, false)]
    [InlineData(0, 1, false)]
    [InlineData(2, 1, false)]
    public void Decode_AcceptsOnlyBoundedRanges(long first, long last, bool isValid)
    {
        var anchor = new Anchor(first, last, HeaderOf(1), HeaderOf(2));

        Assert.Equal(isValid ? anchor : null, Anchor.Decode(anchor.ToCode(default).AsSpan(46)));
    }

    [Theory]
    [InlineData(null, false, null, 125, false)]
    [InlineData(null, false, 100, 100, false)]
    [InlineData(null, false, 99, null, true)]
    [InlineData(125, false, null, null, false)]
    [InlineData(125, true, null, 156, false)]
    [InlineData(125, true, 140, 140, false)]
    [InlineData(125, true, 130, null, true)]
    [InlineData(380, true, null, null, false)]
    [InlineData(90, false, null, 125, false)]
    public void Offer_AtAMarketPriceOf100_RisesWhileStuck_UpToTheCeiling(int? pending, bool isStuck, int? ceiling, int? price, bool isAtCeiling) =>
        Assert.Equal((price, isAtCeiling), GasPrice.Offer(100, pending, isStuck, ceiling));

    [Fact]
    public void Archive_ReturnsConsecutiveHashes_AcrossItsEnd_AndNoOverwrittenOnes()
    {
        var path = Path.GetTempFileName();
        using (var archive = new HeaderArchive(path, capacity: 3000))
        {
            foreach (var height in Enumerable.Range(5, 3996).Where(height => height != 3500))
            {
                archive.Write(height, HeaderOf(height));
            }

            AssertRead(1001, 2499, archive.Read(1, 4000));
            AssertRead(1001, 5, archive.Read(990, 1005));
            AssertRead(3501, 500, archive.Read(3500, 4100));
            Assert.Empty(archive.Read(4001, 4100).Headers);
        }

        Assert.Equal(3000 * 40, new FileInfo(path).Length);
        File.Delete(path);

        static void AssertRead(int first, int count, (long First, Hash[] Headers) read)
        {
            Assert.Equal(first, read.First);
            Assert.Equal(HeadersOf(first, count), read.Headers);
        }
    }

    private static Hash HeaderOf(int height) => Hash.Of(BitConverter.GetBytes(height));

    [Fact]
    public void LogQueryRange_AfterARejection_GrowsAgain()
    {
        var range = new LogQueryRange();
        range.NoteRejected(10);
        for (var i = 0; i < LogQueryRange.QueriesBeforeGrowth; i++)
        {
            Assert.Equal(5, range.Blocks);
            range.NoteAccepted();
        }

        Assert.Equal(10, range.Blocks);
    }

    private static Hash[] HeadersOf(int first, int count) => [.. Enumerable.Range(first, count).Select(HeaderOf)];
}
