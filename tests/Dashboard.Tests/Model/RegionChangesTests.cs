using System.Globalization;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class RegionChangesTests
{
    private const int PageSize = 4;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 8)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Pages_ListEveryChangeOnce_NewestFirst_AndNameARegionThatFails(int seed)
    {
        var random = new Random(seed);
        var archives = ((string[])["eu", "us", "ap"]).ToDictionary(region => region, region => Enumerable.Range(0, random.Next(30))
            .Select(id => new EventView(id, Examples.Now.AddSeconds(-random.Next(20)), "system.key.changed", "info", null, "") { Region = region })
            .OrderByDescending(change => change.At).ToList());
        var listed = new List<EventView>();
        string? cursor = null;
        do
        {
            var page = await RegionChanges.ReadAsync([.. archives.Keys, "down"], Read, cursor, new Text());
            Assert.Equal("down", Assert.Single(page.Missing!).Region);
            listed.AddRange(page.Items);
            cursor = page.NextCursor;
        }
        while (cursor is not null);

        Assert.Equal(
            archives.Values.SelectMany(all => all).Select(each => (each.Region, each.Id)).Order(), listed.Select(each => (each.Region, each.Id)).Order());
        Assert.Equal(listed.Select(change => change.At).OrderDescending(), listed.Select(change => change.At));

        Task<Page<EventView>> Read(string region, string? at)
        {
            var all = archives.GetValueOrDefault(region) ?? throw new HttpRequestException("down");
            var start = int.Parse(at ?? "0", CultureInfo.InvariantCulture);
            return Task.FromResult(new Page<EventView>([.. all.Skip(start).Take(PageSize)], start + PageSize < all.Count ? $"{start + PageSize}" : null));
        }
    }
}
