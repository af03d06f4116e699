using Quorate.Core.Collections;

namespace Quorate.Core.Tests.Collections;

public sealed class ListIndexTests
{
    private static readonly Func<Item, long> Key = item => item.Key;
    private static readonly ListIndex<Item> Index = new(item => item.Name, item => item.Weight, Key);

    /// <summary>With 12 names the list stays an array, and with 60 it becomes trees.</summary>
    [Theory]
    [InlineData(12)]
    [InlineData(60)]
    public void AnyChanges_MatchAPlainList(int names)
    {
        var random = new Random(names);
        IReadOnlyList<Item> list = [];
        var model = new List<Item>();
        for (var step = 0; step < 2000; step++)
        {
            var (earlier, expected) = (list, model.ToArray());
            var item = new Item($"n{random.Next(names)}", random.Next(5), random.Next(100));
            var position = model.FindIndex(each => each.Name == item.Name);
            Assert.Equal((position, model.ElementAtOrDefault(position)), (Index.PositionOf(list, item.Name), Index.Find(list, item.Name)));

            model.RemoveAll(each => each.Name == item.Name);
            (list, position) = random.Next(4) switch
            {
                0 => (Index.Remove(list, item.Name), -1),
                1 => (Index.AddFirst(list, item), 0),
                2 when position >= 0 => (Index.Replace(list, item), position),
                _ => (Index.AddLast(list, item), model.Count),
            };
            if (position >= 0)
            {
                model.Insert(position, item);
                var before = model[..position].FindLastIndex(each => each.Key == item.Key);
                Assert.Equal(before, Index.LastBefore(list, Key, item.Key, position));
                Assert.Equal(model.Max(Key), Index.Max(list, Key));
            }

            Assert.Equal(model, list);
            Assert.Equal(expected, earlier);
            Assert.Equal(model.Sum(each => each.Weight), Index.Weight(list));
            Assert.Equal(model.Count(each => each.Key == item.Key), Index.Count(list, Key, item.Key));
            Assert.Equal(model.FindIndex(each => each.Key == item.Key), Index.First(list, Key, item.Key));
            Assert.Equal(model.Where(each => each.Key is >= 1 and <= 3).OrderBy(Key), Index.Between(list, Key, 1, 3));
        }
    }

    private sealed record Item(string Name, long Key, long Weight);
}
