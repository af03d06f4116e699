using System.Net;
using System.Text.Json;
using Quorate.Server.Primitives.Procedures;

namespace Quorate.Gateway.Tests.Procedures;

[Collection(ClusterCollection.Name)]
public sealed class SandboxTests(ClusterFixture cluster)
{
    private ApiClient Api => cluster.Api;

    [Fact]
    [Trait("Category", "Slow")]
    public async Task RunawayScripts_FailWithTheirLimitAndLine_AndChangeNothing()
    {
        var wrong = new List<string>();
        foreach (var line in Cases("runaway.txt"))
        {
            var (limits, body) = (line[..line.IndexOf(' ')].Split('|'), line[(line.IndexOf(' ') + 1)..]);
            (await Api.StoreAsync("runaway", $"tx.put('runaway', 1);\n{body}")).Ok();
            var answer = await Api.CallAsync("runaway");
            var limit = answer.Json.TryGetProperty("limit", out var named) ? named.GetString() : "-";

            // On a slow machine, the time limit can come before any other.
            if (answer.Status != HttpStatusCode.UnprocessableEntity || (limit != "time" && (!limits.Contains(limit) || answer["line"].GetInt32() != 3)))
            {
                wrong.Add($"{line}\n    {answer.Text}");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.Equal(HttpStatusCode.NotFound, (await Api.GetAsync(Routes.Key("runaway"))).Status);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task OrdinaryScripts_HaveTheirResult_InEveryCall()
    {
        foreach (var parts in Cases("language.txt").Select(line => line.Split(" ==> ")))
        {
            (await Api.StoreAsync("ordinary", parts[0])).Ok();
            Assert.All(
                [await Api.CallAsync("ordinary"), await Api.CallAsync("ordinary")],
                answer => Assert.True(JsonElement.DeepEquals(JsonElement.Parse(parts[1]), answer.Ok()["result"]), $"{parts[0]}\n{answer.Text}"));
        }
    }

    [Fact]
    public async Task TopLevelVariables_StartAgainInEveryCall()
    {
        (await Api.PutAsync(Routes.Procedure("top"), """{"source":"let a = 0; var b = b ?? 0; function run() { return ++a + ++b; }"}""")).Ok();

        Assert.Equal(("2", "2"), ((await Api.CallAsync("top")).Result(), (await Api.CallAsync("top")).Result()));
    }

    [Theory]
    [InlineData("(", "1", ")")]
    [InlineData("[", "1", "]")]
    [InlineData("!", "1", "")]
    [InlineData("", "1", "+1")]
    [InlineData("{", "", "")]
    public async Task DeeplyNestedSource_IsRejected(string before, string middle, string after)
    {
        var body = string.Concat(Enumerable.Repeat(before, 30_000)) + middle + string.Concat(Enumerable.Repeat(after, 30_000));

        (await Api.StoreAsync("nested", body)).Problem(HttpStatusCode.BadRequest, ErrorCodes.ProcedureInvalid, "source");
    }

    [Fact]
    public async Task OversizedSource_IsRejected() =>
        (await Api.StoreAsync("large", new string(' ', ScriptLimits.SourceBytes))).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "source");

    [Fact]
    public async Task Calls_Complete_WhileTheHeavyLaneIsBusy()
    {
        (await Api.StoreAsync("light", "return 1")).Ok();
        (await Api.StoreAsync("endless", "for (;;) {}")).Ok();

        // Compiling the interpreter counts as CPU time, and could send the first call of the process to the heavy lane.
        (await Api.CallAsync("light")).Ok();
        using var release = new ManualResetEventSlim();
        var busy = cluster.Service<ProcedureRuntime>().Heavy.RunAsync("busy", _ => release.Wait(Eventually.Deadline), default);
        var endless = Api.CallAsync("endless");

        Assert.Equal("1", (await Api.CallAsync("light")).Result());

        Assert.False(endless.IsCompleted);
        release.Set();
        Assert.True(await busy);
        (await endless).Problem(HttpStatusCode.UnprocessableEntity, ErrorCodes.ProcedureLimitExceeded);
    }

    private static IEnumerable<string> Cases(string file) => File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Procedures", file)).Skip(1);
}
