using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Quorate.Core.StateMachine.Documents.Versions;

namespace Quorate.Core.Tests.Regions;

/// <summary>
/// Regions that fork are cut off from each other, write to whatever documents they see, and are healed, round after round. A value is there until somebody
/// who saw it wrote over it or deleted it: afterwards the documents are those values, each once, and the same everywhere.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ForkProperties
{
    private static readonly string[] Ids = ["ap", "eu", "us"];

    // As long as a name may be: characters of one, three and four bytes, so that a cut falls into one of them.
    private static readonly string[] Originals = ["a", "b", new('k', Forks.MaxNameBytes), "x" + string.Concat(Enumerable.Repeat("的🙂", 73))];

    private static Gen<List<List<(int Region, int Act, int Document)>>> Rounds { get; } =
        (from region in Gen.Choose(0, 2) from act in Gen.Choose(0, 9) from document in Gen.Choose(0, 1000) select (region, act, document))
        .ListOf().Select(round => round.Take(12).ToList()).ListOf().Select(rounds => rounds.Take(8).ToList());

    [Fact]
    public void Rounds_OfWritesAnywhere_LeaveEveryValueThatNobodyWroteOverOnce() => Properties.Hold(Rounds, rounds => Play(rounds, twins: false), times: 500);

    [Fact]
    public void Rounds_InWhichRegionsWriteTheSame_ShowItOnce() => Properties.Hold(Rounds, rounds => Play(rounds, twins: true), times: 500);

    private static void Play(List<List<(int Region, int Act, int Document)>> rounds, bool twins)
    {
        var regions = Ids.Select(id => new Region(id, Ids)).ToArray();
        regions[0].Create("f", ConflictStrategy.Fork);
        Heal(regions);
        var (written, seen, number) = (new HashSet<string>(), new HashSet<string>(), 0);
        foreach (var round in rounds)
        {
            foreach (var (which, act, document) in round)
            {
                var region = regions[which];
                region.Replica.Advance(document % 3);
                var before = Documents(region);
                var names = Originals.Concat(before.Keys).ToList();
                var name = act < 5 ? Originals[document % 2] : names[document % names.Count];
                var value = twins && document % 2 == 0 ? $"same{number / 4}" : $"{region.Id}{number}";
                number++;
                if (act % 4 == 3)
                {
                    region.Delete("f", name);
                }
                else
                {
                    region.Put("f", name, value);
                    written.Add(value);
                }

                if (before.TryGetValue(name, out var old))
                {
                    seen.Add(old);
                }

                before.Remove(name);
                Assert.Equal(before, Documents(region).Where(pair => pair.Key != name).ToDictionary());
            }

            Heal(regions);
            var documents = Documents(regions[0]);
            Assert.All(regions, region => Assert.Equal(regions[0].Contents(), region.Contents()));
            Assert.All(documents.Keys, name => Assert.InRange(Encoding.UTF8.GetByteCount(name), 1, Forks.MaxNameBytes));
            if (twins)
            {
                Assert.Subset(documents.Values.ToHashSet(), written.Except(seen).ToHashSet());
            }
            else
            {
                Assert.Equal(written.Except(seen).Order(), documents.Values.Order());
            }
        }
    }

    private static Dictionary<string, string> Documents(Region region) =>
        region.State.Documents.Get("f")!.Range("").ToDictionary(document => document.Key, document => Encoding.UTF8.GetString(document.Value.Span).Trim('"'));

    private static void Heal(Region[] regions)
    {
        var news = regions.Select(region => region.News()).ToList();
        foreach (var region in regions)
        {
            region.Take(news.SelectMany(changes => changes));
        }
    }
}
