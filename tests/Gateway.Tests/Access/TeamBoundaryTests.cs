using Quorate.Gateway.Tests.Hosting;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Access;

/// <summary>What an account with one prefix may not do with objects of the whole cluster.</summary>
[Trait("Category", "Slow")]
public sealed class TeamBoundaryTests(GuardedFixture gateways) : IClassFixture<GuardedFixture>
{
    [Fact]
    public async Task Annotation_NeedsAGrantWithoutAPrefix()
    {
        var team = await gateways.SomebodyAsync("annotating-team", "developer:orders/");
        var developer = await gateways.SomebodyAsync("annotating-developer", "developer");

        var denial = await Assert.ThrowsAsync<Client.QuorateException>(() => team.AnnotateAsync("all is well"));

        Assert.StartsWith("This requires permission to write the entire area 'events'.", denial.Problem.Detail);
        Assert.Equal("deployed", (await developer.AnnotateAsync("deployed")).Message);
    }

    [Fact]
    public async Task SavedView_OfAnotherTeam_IsNotListed()
    {
        var team = gateways.At(gateways.Plain, await gateways.TokenAsync("viewing-team", "developer:orders/"));
        await gateways.Admin.PutSavedViewAsync("of-orders", new([], [], ["orders/"]));
        await gateways.Admin.PutSavedViewAsync("of-billing", new([], [], ["billing/"]));
        await gateways.Admin.PutSavedViewAsync("of-all", new([], [], []));

        var listed = (await team.ListSavedViewsAsync()).Items.Select(view => view.Name);

        Assert.Equal(["of-all", "of-orders"], listed);
        await RefusedAsync(ErrorCodes.ViewNotFound, team.GetSavedViewAsync("of-billing"));
    }
}
