namespace Quorate.Tendermint.Tests.Receipts;

public sealed class MerklePathTests
{
    /// <summary>The test vectors of Certificate Transparency, from the transparency-dev/merkle project.</summary>
    [Theory]
    [InlineData(1, "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d")]
    [InlineData(3, "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77")]
    [InlineData(5, "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4")]
    [InlineData(7, "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c")]
    [InlineData(8, "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328")]
    public void EveryPath_LeadsToThePublishedRoot(int count, string root)
    {
        string[] inputs = ["", "00", "10", "2021", "3031", "40414243", "5051525354555657", "606162636465666768696a6b6c6d6e6f"];
        var leaves = inputs.Take(count).Select(each => Convert.FromHexString(each)).ToArray();
        var hashes = Array.ConvertAll(leaves, leaf => Merkle.Leaf(leaf));

        Assert.Equal(root, Merkle.Root(hashes).ToString());
        Assert.All(leaves, (leaf, i) => Assert.Equal(root, Merkle.RootOf(leaf, Merkle.Path(hashes, i)).ToString()));
    }

    [Fact]
    public void InnerNode_IsNotALeaf()
    {
        Hash[] hashes = [Merkle.Leaf("a"u8), Merkle.Leaf("b"u8), Merkle.Leaf("c"u8)];
        byte[] children = [.. hashes[0].ToArray(), .. hashes[1].ToArray()];

        Assert.NotEqual(Merkle.Root(hashes), Merkle.RootOf(children, Merkle.Path(hashes, 0).Skip(1)));
        Assert.NotEqual(Merkle.Root(hashes), Merkle.RootOf([1, .. children], Merkle.Path(hashes, 0).Skip(1)));
    }
}
