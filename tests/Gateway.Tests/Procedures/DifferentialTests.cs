using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Procedures;

namespace Quorate.Gateway.Tests.Procedures;

/// <summary>Generates programs from <c>grammar.txt</c>, and compares their results with those of Node.js.</summary>
/// <remarks><c>PROPERTY_FACTOR</c> multiplies the number of programs, and <c>PROCEDURE_SEED</c> is the seed of the first.</remarks>
[Trait("Category", "Slow")]
public sealed partial class DifferentialTests
{
    private const int Programs = 500;
    private const int MaxDepth = 6;

    private const string RunAll = """
        const sources = JSON.parse(require('fs').readFileSync(0, 'utf8'));
        console.log(JSON.stringify(sources.map(source => new Function(`${source}; return run()`)())));
        """;

    private static readonly ILookup<string, string[]> Grammar = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Procedures", "grammar.txt"))
        .Where(line => line is [not '#', ..]).Select(line => line.Replace('¶', '\n').Split(' ', 2)).ToLookup(rule => rule[0], rule => rule[1].Split(" ¦ "));

    [ServerFact("node")]
    public async Task GeneratedPrograms_HaveTheResultsOfNode()
    {
        int[] seeds = [.. Enumerable.Range(Setting("PROCEDURE_SEED"), Programs * Setting("PROPERTY_FACTOR"))];
        var sources = Array.ConvertAll(seeds, seed => $"function run() {{ {Expand("program", new Random(seed), depth: 0)} }}");
        var expected = await RunInNodeAsync(sources);

        // The clock must not decide this test.
        var sandbox = new Sandbox(ScriptLimits.Full with { Time = Eventually.Deadline, MatchTime = Eventually.Deadline });
        var wrong = Enumerable.Range(0, seeds.Length).Select(i => (Seed: seeds[i], Source: sources[i], Node: expected[i], Own: Run(sandbox, sources[i])))
            .Where(each => each.Own != each.Node).ToList();

        Assert.True(wrong.Count == 0, $"{wrong.Count} programs differ.\n" + string.Join('\n', wrong.Take(20).Select(each =>
        {
            var from = Math.Max(each.Node.AsSpan().CommonPrefixLength(each.Own) - 40, 0);
            return $"PROCEDURE_SEED={each.Seed}\n{each.Source}\nNode:    {each.Node[from..]}\nQuorate: {each.Own?[from..]}";
        })));
    }

    private static int Setting(string name) => int.Parse(Environment.GetEnvironmentVariable(name) ?? "1", CultureInfo.InvariantCulture);

    private static string Expand(string symbol, Random random, int depth)
    {
        var choices = depth < MaxDepth ? [.. Grammar[symbol].SelectMany(line => line)] : Grammar[symbol].First();
        return Symbol().Replace(choices[random.Next(choices.Length)], inner => Expand(inner.Groups[1].Value, random, depth + 1));
    }

    private static string? Run(Sandbox sandbox, string source)
    {
        var procedure = new Procedure("generated", 1, 1, source, [], null, default);
        var outcome = sandbox.Run(procedure, "{}"u8.ToArray(), new ProcedureTransaction(_ => default, procedure, Rights.All, maxBytes: 0));
        return outcome.Failure?.Detail ?? JsonSerializer.Deserialize<string>(outcome.Result.Span);
    }

    private static async Task<string[]> RunInNodeAsync(string[] sources)
    {
        using var node = Process.Start(new ProcessStartInfo("node", ["-e", RunAll])
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true, StandardOutputEncoding = Encoding.UTF8,
        })!;
        var (output, errors) = (node.StandardOutput.ReadToEndAsync(), node.StandardError.ReadToEndAsync());
        await node.StandardInput.WriteAsync(JsonSerializer.Serialize(sources));
        node.StandardInput.Close();
        await node.WaitForExitAsync();
        Assert.True(node.ExitCode == 0, await errors);
        return JsonSerializer.Deserialize<string[]>(await output)!;
    }

    [GeneratedRegex("«([a-z]+)»")]
    private static partial Regex Symbol();
}
