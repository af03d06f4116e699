using System.Net;

namespace Quorate.Gateway.Tests.Api;

public sealed class JsonByValueTests(GuardedFixture gateways) : IClassFixture<GuardedFixture>, IDisposable
{
    private const string First = """{"n":1,"s":"é"}""";

    private readonly ApiClient _api = new(gateways.Plain.Address, token: gateways.Plain.Token);
    private readonly string _name = $"json-{Guid.NewGuid():N}";

    public void Dispose() => _api.Dispose();

    [Theory]
    [InlineData("""{ "n": 1, "s": "é" }""", true)]
    [InlineData("""{"s":"\u00e9","n":1}""", true)]
    [InlineData("""{"n":1.0,"s":"é"}""", true)]
    [InlineData("""{"n":2,"s":"é"}""", false)]
    [InlineData("""{"n":"1","s":"é"}""", false)]
    [InlineData("""{"n":1e99999999999,"s":"é"}""", false)]
    public async Task RunAndSignal_Repeated_ConflictOnlyIfTheValueDiffers(string again, bool isSame)
    {
        await DefineAsync();
        var expected = isSame ? HttpStatusCode.OK : HttpStatusCode.Conflict;

        (await StartAsync("r", First)).Ok();
        Assert.Equal(expected, (await StartAsync("r", again)).Status);
        (await SignalAsync(First)).Ok();
        Assert.Equal(expected, (await SignalAsync(again)).Status);

        Task<Answer> SignalAsync(string payload) => _api.PostAsync(Routes.Signal(_name, "r", "a"), $$"""{"payload":{{payload}}}""");
    }

    [Fact]
    public async Task Run_StartedConcurrentlyInDifferentSpellings_IsAcceptedEveryTime()
    {
        await DefineAsync();

        var answers = await Task.WhenAll(Enumerable.Range(0, 16).Select(spaces => StartAsync("r", $"[{new string(' ', spaces)}1]")));

        Assert.All(answers, answer => answer.Ok());
    }

    [Fact]
    public async Task ApprovedRequest_RepeatedInAnotherSpelling_IsExecuted()
    {
        using var asker = new ApiClient(gateways.Strict.Address, isDescribed: false, token: await gateways.TokenAsync($"a{_name}", "admin"));
        var voter = await gateways.SomebodyAsync($"v{_name}", "admin");
        var asked = await PutAsync("""{"grants":[{"area":"keys","level":"read"}]}""");
        await voter.ApproveAsync(asked.Ok(HttpStatusCode.Accepted)["id"].GetInt64());

        (await PutAsync("""{"grants":[{"area":"keys","level":"write"}]}""")).Ok(HttpStatusCode.Accepted);
        var role = (await PutAsync("""{ "grants": [ { "level": "read", "area": "keys" } ] }""")).Ok();

        Assert.Equal("read", role["grants"][0].GetProperty("level").GetString());

        Task<Answer> PutAsync(string body) => asker.PutAsync(Routes.Role(_name), body, (Headers.Reason, "test"));
    }

    private async Task DefineAsync() =>
        (await _api.PutAsync(Routes.Workflow(_name), """{"steps":[{"name":"a","kind":"signal"},{"name":"b","kind":"signal"}]}""")).Ok();

    private Task<Answer> StartAsync(string id, string input) => _api.PostAsync(Routes.Workflow(_name) + "/runs", $$"""{"id":"{{id}}","input":{{input}}}""");
}
