using SharpFuzz;

namespace Quorate.Fuzz;

/// <summary>The process that fuzz.sh runs. The first byte of an input selects one of the target's parsers.</summary>
internal static class Program
{
    private static int Main(string[] args)
    {
        switch (args)
        {
            case ["seeds", var directory]:
                WriteSeeds(directory);
                return 0;
            case ["fuzz", var target]:
                // Instrumented code must not run before the fuzzer has attached.
                var parsers = new Lazy<Parser[]>(() => WarmedUp(target));
                Fuzzer.OutOfProcess.Run(stream =>
                {
                    using var input = new MemoryStream();
                    stream.CopyTo(input);
                    Check(parsers.Value, input.ToArray());
                });
                return 0;
            case ["replay", var target, .. var files]:
                return Replay(WarmedUp(target), files);
            default:
                Console.Error.WriteLine("Usage: Quorate.Fuzz seeds DIRECTORY | fuzz TARGET | replay TARGET FILE...");
                return 2;
        }
    }

    private static Parser[] WarmedUp(string target)
    {
        Parser[] parsers = [.. Parser.All.Where(parser => parser.Target == target)];
        Array.ForEach(parsers, parser => parser.WarmUp());
        return parsers;
    }

    private static void Check(Parser[] parsers, byte[] input) => _ = input.Length > 0 && parsers[input[0] % parsers.Length].Check(input[1..]);

    private static void WriteSeeds(string directory)
    {
        foreach (var target in Parser.All.GroupBy(parser => parser.Target))
        {
            var folder = Directory.CreateDirectory(Path.Combine(directory, target.Key)).FullName;
            foreach (var (selector, parser) in target.Index())
            {
                foreach (var (number, seed) in parser.Seeds().Index())
                {
                    File.WriteAllBytes(Path.Combine(folder, $"{parser.Name}-{number}"), [(byte)selector, .. seed]);
                }
            }
        }
    }

    private static int Replay(Parser[] parsers, string[] files)
    {
        var code = 0;
        foreach (var file in files)
        {
            var input = File.ReadAllBytes(file);
            try
            {
                Check(parsers, input);
            }
            catch (Exception error)
            {
                Console.WriteLine($"{file}\n{parsers[input[0] % parsers.Length].Name} {Convert.ToHexStringLower(input.AsSpan(1))}\n{error}\n");
                code = 1;
            }
        }

        return code;
    }
}
