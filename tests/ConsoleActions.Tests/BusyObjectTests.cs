namespace Quorate.ConsoleActions.Tests;

/// <summary>An object whose traffic outpaces the user can be changed after an explicit choice.</summary>
[Trait("Category", "Slow")]
public sealed class BusyObjectTests(OneNode gateway) : ConsoleTest(gateway), IClassFixture<OneNode>
{
    [Fact]
    public async Task Counter_ThatKeepsRising_IsSet()
    {
        await Api.AddToCounterAsync(Name, 100);
        await OpenAsync($"/counters?counter={Name}");
        Click("counter-set");
        await IncludeTrafficAsync(() => Api.AddToCounterAsync(Name, 1));

        await Api.AddToCounterAsync(Name, 1);
        Confirm(("counter-value", "0"));

        Assert.Equal(0, (await Api.GetCounterAsync(Name)).Value);
    }

    [Fact]
    public async Task Queue_ThatKeepsReceiving_IsDeleted_UnlessItsSettingsChange()
    {
        await Api.PutQueueAsync(Name, new());
        await OpenAsync($"/queues/detail?queue={Name}&view=configuration");
        Click("queue-delete");
        await IncludeTrafficAsync(SendAsync);

        await Api.PutQueueAsync(Name, new(MaxDeliveries: 77));
        SubmitUnlessChanged();
        See("confirm-conflict", "77");
        Click("confirm-accept");
        await SendAsync();
        Confirm();

        await AssertGoneAsync(Api.GetQueueAsync(Name));

        Task SendAsync() => Api.EnqueueAsync(Name, [new(Json("1"))]);
    }

    private async Task IncludeTrafficAsync(Func<Task> traffic)
    {
        SeeReady();
        await traffic();
        SubmitUnlessChanged();
        SeeNo("confirm-busy");
        Click("confirm-accept");
        await traffic();
        SubmitUnlessChanged();
        Check("confirm-busy");
        SeeReady();
    }
}
