namespace Quorate.ConsoleActions.Tests;

/// <summary>The list that <see cref="ActionReachTests"/> checks is derived from the compiled console.</summary>
public sealed class CallSiteTests
{
    [Theory]
    [InlineData("AccessPage.razor", "IssueTokenAsync")] // In an async method.
    [InlineData("RolesPage.razor", "DeleteRoleAsync")] // In a lambda of the markup.
    [InlineData("KeyDeletion.cs", "PutKeyAsync")] // Outside of a component.
    [InlineData("KeyImportDialog.razor.cs", "ApplyAsync")] // Through another class of the client.
    public void CallThatWrites_IsListed(string file, string method) =>
        Assert.Contains(ActionProbe.CallSites, site => site.Split(':', ' ') is [var name, _, var callee]
            && name == file && callee == method);

    [Fact]
    public void CallThatReads_IsNotListed() =>
        Assert.DoesNotContain(
            ActionProbe.CallSites, site => site.EndsWith(" GetAccountAsync", StringComparison.Ordinal));
}
