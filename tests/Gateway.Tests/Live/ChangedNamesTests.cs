using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Tests.Live;

public sealed class ChangedNamesTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(63)]
    [InlineData(64)]
    [InlineData(65)]
    [InlineData(512)]
    public void After_NameOfAnyLength_ReturnsItAndItsNeighborsWhole(int length)
    {
        var changes = new ChangedNames(4);
        string[] names = ["before🙂", new('é', length), "after"];
        Array.ForEach(names, name => changes.Add(1, name));

        Assert.Equal(names, changes.After(0));
    }

    [Fact]
    public void Add_ToAFullRing_ReplacesTheOldestNameAndReturnsItsIndex()
    {
        var changes = new ChangedNames(3);
        Assert.Equal([0, 0, 0], [changes.Add(5, new string('x', 100)), changes.Add(6, "longer"), changes.Add(7, "c")]);
        Assert.Equal(3, changes.After(0).Count());

        Assert.Equal([5, 6], [changes.Add(8, "d"), changes.Add(8, "e")]);

        Assert.Equal(["c", "d", "e"], changes.After(0));
        Assert.Equal(["d", "e"], changes.After(7));
        Assert.Empty(changes.After(8));
    }

    [Fact]
    public void Clear_AFullRing_ForgetsNamesAndIndexes()
    {
        var changes = new ChangedNames(1);
        changes.Add(5, "a");

        changes.Clear();

        Assert.Empty(changes.After(0));
        Assert.Equal(0, changes.Add(6, "b"));
    }
}
