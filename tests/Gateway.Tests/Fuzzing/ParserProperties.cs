using System.Text;
using Quorate.Fuzz;

namespace Quorate.Gateway.Tests.Fuzzing;

/// <summary>Any bytes give a result or a typed error, and allocate no more than a linear bound. The inputs are the same in every run.</summary>
public sealed class ParserProperties
{
    private const int MutatedCases = 2000;
    private const int RandomCases = 200;
    private const int LargeCases = 20;
    private const int LargeBytes = 64 << 10;

    /// <summary>Only detects a parser that does not terminate.</summary>
    private static readonly TimeSpan HangLimit = TimeSpan.FromMinutes(5);

    private static readonly int Factor = int.TryParse(Environment.GetEnvironmentVariable("PROPERTY_FACTOR"), out var factor) && factor > 0 ? factor : 1;

    /// <summary>Boundary numbers in the binary formats, and tokens of the text formats.</summary>
    private static readonly byte[][] Tokens =
    [
        [0], [1], [0x7F], [0x80], [0xFF], [0xFF, 0xFF, 0xFF, 0x7F], [0xFF, 0xFF, 0xFF, 0xFF, 0x07],
        [.. Enumerable.Repeat<byte>(0xFF, 8), 0x7F], [.. Enumerable.Repeat<byte>(0xFF, 9), 1],
        .. """null true -1 1e999 9223372036854775808 "" [] {} [null] "\ud800" \u0000 \udc00 \ " [ { , : % @ é""".Split(' ').Select(Encoding.UTF8.GetBytes),
    ];

    public static TheoryData<string> Names() => new(Parser.All.Select(parser => parser.Name));

    [Theory]
    [MemberData(nameof(Names))]
    public Task AnyInput_GivesAResultOrATypedError_InBoundedMemory(string name) => Task.Run(() =>
    {
        var parser = Parser.All.Single(each => each.Name == name);
        var seeds = parser.WarmUp();
        Assert.NotEmpty(seeds);
        foreach (var input in Inputs(seeds, new Random(1)))
        {
            if (Record.Exception(() => parser.Check(input)) is { } error)
            {
                Assert.Fail($"{name} {Convert.ToHexStringLower(input.AsSpan(0, Math.Min(input.Length, 2048)))}\n{error}");
            }
        }
    }).WaitAsync(HangLimit * Factor);

    private static IEnumerable<byte[]> Inputs(byte[][] seeds, Random random)
    {
        yield return [];
        for (var i = 0; i < MutatedCases * Factor; i++)
        {
            yield return Enumerable.Range(0, 1 + random.Next(3)).Aggregate(seeds[i % seeds.Length], (input, _) => Mutate(input, seeds, random));
        }

        for (var i = 0; i < RandomCases * Factor; i++)
        {
            var input = new byte[random.Next(200)];
            random.NextBytes(input);
            yield return input;
        }

        // A repeated slice gives deep nesting, long lists and long names.
        for (var i = 0; i < LargeCases * Factor; i++)
        {
            var seed = seeds[random.Next(seeds.Length)];
            var start = random.Next(seed.Length);
            var slice = seed[start..Math.Min(seed.Length, start + 1 + random.Next(8))];
            yield return [.. seed[..start], .. Enumerable.Repeat(slice, LargeBytes / slice.Length).SelectMany(each => each), .. seed[start..]];
        }
    }

    private static byte[] Mutate(byte[] input, byte[][] seeds, Random random)
    {
        var start = random.Next(input.Length + 1);
        var end = Math.Min(input.Length, start + random.Next(12));
        var (token, other) = (Tokens[random.Next(Tokens.Length)], seeds[random.Next(seeds.Length)]);
        return random.Next(8) switch
        {
            0 => input[..start],
            1 => [.. input[..start], .. input[end..]],
            2 => [.. input[..end], .. input[start..]],
            3 => [.. input[..start], .. other[random.Next(other.Length)..]],
            4 => [.. input[..start], .. token, .. input[end..]],
            5 => [.. input[..start], .. token, .. input.Skip(start + 1)],
            6 => [.. input[..start], .. token, .. input.Skip(start + token.Length)],
            _ => [.. input[..start], .. input.Skip(start).Take(1).Select(each => (byte)(each ^ (1 << random.Next(8)))), .. input.Skip(start + 1)],
        };
    }
}
