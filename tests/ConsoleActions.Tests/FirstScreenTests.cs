namespace Quorate.ConsoleActions.Tests;

/// <summary>The next steps appear only in empty panels, so these tests have a cluster of their own.</summary>
[Trait("Category", "Slow")]
public sealed class FirstScreenTests(ThreeNodes gateway) : SystemTest(gateway), IClassFixture<ThreeNodes>
{
    [Fact]
    public async Task SampleLock_IsTaken_WithAnExpiry()
    {
        await OpenAsync("/");

        Click("sample-lock");

        SeeNo("sample-lock");
        Assert.NotNull(Assert.Single((await Api.GetLockAsync("sample/first-lock")).Holders).ExpiresAt);
    }
}
