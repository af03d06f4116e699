namespace Quorate.ConsoleActions.Tests;

/// <summary>The prediction of each dialog is compared with a real write after its action.</summary>
[Trait("Category", "Slow")]
public sealed class MemberFaultTests(FourMembers gateway) : ConsoleTest(gateway), IClassFixture<FourMembers>
{
    /// <summary>It spans several rounds of consensus.</summary>
    private static readonly TimeSpan FailedWrite = TimeSpan.FromSeconds(3);

    [LinuxFact(Needs.Tls13)]
    public async Task Prediction_ThatAnotherFailureOutdates_BlocksItsDialog_AndTheNewOneHolds()
    {
        await Api.PutKeyAsync(Name, Json("1"));
        await OpenAsync("/faults");
        Click("node-stop-m3");
        See("confirm-dialog", "Writes continue");
        SeeReady();

        await Api.ActOnNodeAsync("m2", FaultActions.Stop);
        await Api.PutKeyAsync(Name, Json("2"));

        See("confirm-changed", "m3");
        SeeDisabled("confirm-submit");
        Click("confirm-accept");
        See("confirm-dialog", "Consensus halts");
        Confirm();

        using var limit = new CancellationTokenSource(FailedWrite);
        Assert.NotNull(await Record.ExceptionAsync(() => Api.PutKeyAsync(Name, Json("3"), cancellation: limit.Token)));
    }
}
