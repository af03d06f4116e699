using System.Net;
using Quorate.Client;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Barriers;

[Collection(ClusterCollection.Name)]
public sealed class BarrierTests(ClusterFixture cluster)
{
    private readonly string _name = $"barrier-{Guid.NewGuid():N}/a b";
    private readonly QuorateClient _client = new(new HttpClient { BaseAddress = cluster.Address });

    [Fact]
    public async Task Enter_UntilAllAreThere_ThenAllGoOn_RoundAfterRound()
    {
        var first = await RoundAsync("ada", "bo", "cleo");
        var second = await RoundAsync("bo", "cleo", "ada");

        Assert.True(second > first);
        var barrier = await _client.GetBarrierAsync(_name);
        Assert.Equal((3, 3), (barrier.Parties, barrier.Missing));
        Assert.Equal(["bo", "cleo", "ada"], barrier.Inside.Select(party => party.Party));
        Assert.All(barrier.Inside, party => Assert.Equal(second, party.Generation));
    }

    [Fact]
    public async Task Barrier_SomeAreThere_ShowsWhoWaitsAndWhoIsMissing()
    {
        await RoundAsync("ada", "bo");
        var again = EnterAsync("bo", 2);
        await WaitingAsync(1);

        var barrier = Assert.Single((await _client.ListBarriersAsync(_name)).Items);

        Assert.Equal((2, 1), (barrier.Parties, barrier.Missing));
        Assert.Equal("bo", Assert.Single(barrier.Waiting).Party);
        Assert.Equal("ada", Assert.Single(barrier.Inside).Party);
        await EnterAsync("ada", 2);
        await again;
    }

    [Fact]
    public async Task Leave_ThatWaits_IsAnsweredWhenAllHaveLeft()
    {
        var round = await RoundAsync("ada", "bo", "cleo");
        var ada = _client.LeaveBarrierAsync(_name, new("ada", WaitMs: 60_000));
        await Eventually.HoldsAsync(() => cluster.Cluster.Peek(state => state.Barriers.Get(_name)!.Inside(round) == 2));

        var bo = await _client.LeaveBarrierAsync(_name, new("bo"));
        Assert.False(ada.IsCompleted);
        var cleo = await _client.LeaveBarrierAsync(_name, new("cleo"));

        Assert.Equal([(round, 0), (round, 1), (round, 0)], new[] { await ada, bo, cleo }.Select(left => (left.Generation!.Value, left.Inside)));
        (await cluster.Api.GetAsync(Routes.Barrier(_name))).Problem(HttpStatusCode.NotFound, ErrorCodes.BarrierNotFound);
    }

    [Fact]
    public async Task Leave_ThatWaitsInVain_SaysHowManyAreInside()
    {
        await RoundAsync("ada", "bo");

        Assert.Equal(1, (await _client.LeaveBarrierAsync(_name, new("ada", WaitMs: 50))).Inside);
        await RefusedAsync(ErrorCodes.BarrierNotFound, _client.LeaveBarrierAsync(_name, new("ada")));
    }

    [Fact]
    public async Task Session_Closed_LetsTheOthersLeave()
    {
        var session = await _client.OpenSessionAsync(new());
        var ada = EnterAsync("ada", 2);
        await WaitingAsync(1);
        await _client.EnterBarrierAsync(_name, new("bo", 2, SessionId: session.Id));
        await ada;
        var leaving = _client.LeaveBarrierAsync(_name, new("ada", WaitMs: 60_000));

        await _client.CloseSessionAsync(session.Id);

        Assert.Equal(0, (await leaving).Inside);
    }

    [Fact]
    public async Task Enter_TooFewCome_IsToldSo()
    {
        await RefusedAsync(ErrorCodes.BarrierIncomplete, _client.EnterBarrierAsync(_name, new("ada", 2, WaitMs: 50)));
        await RefusedAsync(ErrorCodes.BarrierIncomplete, _client.EnterBarrierAsync(_name, new("ada", 2, WaitMs: 60_000, TtlMs: 100)));
        await RefusedAsync(ErrorCodes.BarrierNotFound, _client.GetBarrierAsync(_name));
    }

    [Fact]
    public async Task Enter_ForAnotherNumber_IsRefused()
    {
        var ada = EnterAsync("ada", 2);
        await WaitingAsync(1);

        var problem = await RefusedAsync(ErrorCodes.PartiesMismatch, EnterAsync("bo", 3));

        Assert.Contains("'parties' set to 2", problem.Detail, StringComparison.Ordinal);
        await EnterAsync("bo", 2);
        await ada;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Break_TellsEverybodyWhoWaits(bool delete)
    {
        var (ada, bo) = (EnterAsync("ada", 3), EnterAsync("bo", 3));
        await WaitingAsync(2);

        var broken = await (delete ? _client.DeleteBarrierAsync(_name, "moving") : _client.BreakBarrierAsync(_name, "moving"));

        Assert.Equal(2, broken.Waiting);
        await RefusedAsync(ErrorCodes.BarrierBroken, ada);
        await RefusedAsync(ErrorCodes.BarrierBroken, bo);
        await RefusedAsync(ErrorCodes.BarrierNotFound, _client.BreakBarrierAsync(_name));
    }

    [Theory]
    [InlineData("enter", """{"parties":2}""", "party")]
    [InlineData("enter", """{"party":"a"}""", "parties")]
    [InlineData("enter", """{"party":"a","parties":10001}""", "parties")]
    [InlineData("enter", """{"party":"a","parties":2,"waitMs":600001}""", "waitMs")]
    [InlineData("enter", """{"party":"a","parties":2,"ttlMs":99}""", "ttlMs")]
    [InlineData("leave", """{"party":""}""", "party")]
    [InlineData("leave", """{"party":"a","waitMs":-1}""", "waitMs")]
    public async Task Body_Invalid_IsRefusedByName(string action, string body, string field) =>
        (await cluster.Api.PostAsync($"{Routes.Barrier(_name)}/{action}", body)).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    /// <summary>Lets parties enter in this order, and answers the number of their round.</summary>
    private async Task<long> RoundAsync(params string[] parties)
    {
        var waiting = new List<Task<EnterBarrierResponse>>();
        foreach (var party in parties)
        {
            await WaitingAsync(waiting.Count);
            Assert.All(waiting, each => Assert.False(each.IsCompleted));
            waiting.Add(EnterAsync(party, parties.Length));
        }

        return Assert.Single((await Task.WhenAll(waiting)).Select(entered => entered.Generation).Distinct());
    }

    private Task<EnterBarrierResponse> EnterAsync(string party, int parties) => _client.EnterBarrierAsync(_name, new(party, parties, WaitMs: 60_000));

    private Task WaitingAsync(int count) => Eventually.HoldsAsync(() => cluster.Cluster.Peek(state => (state.Barriers.Get(_name)?.Waiting.Count() ?? 0) == count));

    private static async Task<Problem> RefusedAsync(string code, Task request)
    {
        var refused = await Assert.ThrowsAsync<QuorateException>(() => request);
        Assert.Equal(code, refused.Problem.Code);
        return refused.Problem;
    }
}
