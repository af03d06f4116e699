using Quorate.Dashboard.Components.Pages.Access;
using Quorate.Dashboard.Components.Pages.Blobs;
using Quorate.Dashboard.Components.Pages.Cache;
using Quorate.Dashboard.Components.Pages.Counters;
using Quorate.Dashboard.Components.Pages.Documents;
using Quorate.Dashboard.Components.Pages.Events;
using Quorate.Dashboard.Components.Pages.Kv;
using Quorate.Dashboard.Components.Pages.Ledger;
using Quorate.Dashboard.Components.Pages.Limits;
using Quorate.Dashboard.Components.Pages.Procedures;
using Quorate.Dashboard.Components.Pages.Queues;
using Quorate.Dashboard.Components.Pages.Systems;
using Quorate.Dashboard.Components.Workflows;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Controls;

/// <summary>While the console shows all regions, a form asks for the region and acts there.</summary>
public class RegionChoiceTests : ConsoleContext
{
    [Fact]
    public void CreateButtons_InAllRegions_AskForTheRegion()
    {
        ShowRegions();

        Asks<QueuesPage>("/queues", "queue-create");
        Asks<KeyValuePage>("/kv", "kv-create");
        Asks<KeyValuePage>("/kv", "kv-import");
        Asks<CountersPage>("/counters", "counter-create");
        Asks<LimitsPage>("/limits", "limit-create");
        Asks<LedgerPage>("/ledger", "ledger-account-create");
        Asks<LedgerPage>("/ledger", "ledger-transfer");
        Asks<LedgerMetersPage>("/meters", "ledger-meter-create");
        Asks<DocumentsPage>("/documents", "collection-create");
        Asks<DocumentsPage>("/documents?collection=c", "document-create");
        Asks<BlobsPage>("/blobs", "blob-upload-open");
        Asks<EventsPage>("/events", "event-publish-open");
        Asks<CachePage>("/cache", "cache-put-open");
        Find(Open<DefinitionPage>("/definitions/edit"), "form-region");
        Find(Open<ProcedureEditPage>("/procedures/edit"), "form-region");
    }

    [Fact]
    public void Counter_CreatedInAChosenRegion_IsWrittenAndOpenedThere()
    {
        ShowRegions();
        Gateway.Answer("PUT", Routes.Counter("visits") + "?region=us", new { });
        var page = Open<CountersPage>("/counters");

        Press(page, "counter-create");
        Type(page, "counter-name", "visits");
        Choose(page, "form-region", "us");
        Eventually(page, () => Assert.Contains(All(page, "command"), command => command.TextContent.Contains("visits?region=us", StringComparison.Ordinal)));
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal("/counters?counter=visits&region=us", Address));
    }

    [Fact]
    public void Collection_CreatedInAChosenRegion_IsWrittenAndOpenedThere()
    {
        ShowRegions();
        Gateway.Refuse("GET", Routes.Collection("carts") + "?region=us",
            FakeGateway.Problem(404, ErrorCodes.NotFound));
        Gateway.Answer("POST", Routes.Collections + "?region=us", new { name = "carts" });
        var page = Open<DocumentsPage>("/documents");

        Press(page, "collection-create");
        Type(page, "collection-name", "carts");
        Choose(page, "form-region", "us");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal("/documents?collection=carts&region=us", Address));
    }

    [Fact]
    public void CreateDialogs_Submit_WithTheVerbThatOpenedThem()
    {
        Repeats<LimitsPage>("/limits", "limit-create");
        Repeats<LedgerPage>("/ledger", "ledger-account-create");
        Repeats<LedgerMetersPage>("/meters", "ledger-meter-create");
        Repeats<RolesPage>("/roles", "role-add");
        Repeats<SystemsPage>("/systems", "system-add");

        void Repeats<TPage>(string address, string button)
            where TPage : Microsoft.AspNetCore.Components.IComponent
        {
            var page = Open<TPage>(address);
            Press(page, button);
            Eventually(page, () => Assert.Equal(Find(page, button).TextContent.Trim(), Find(page, "confirm-submit").TextContent.Trim()));
        }
    }

    [Fact]
    public void Key_CreatedInAChosenRegion_IsWrittenAndOpenedThere()
    {
        ShowRegions();
        Gateway.Answer("PUT", Routes.Key("a") + "?region=ap", new { revision = 5 });
        var page = Open<KeyValuePage>("/kv?create=true");

        Choose(page, "form-region", "ap");
        Type(page, "kv-new-key", "a");
        Submit(page, "kv-panel");
        Type(page, "kv-editor", "1");
        Press(page, "kv-save");

        Eventually(page, () => Assert.Equal("/kv?key=a&region=ap", Address));
    }

    [Fact]
    public void Export_InAllRegions_OffersEachRegion()
    {
        ShowRegions();
        var page = Open<KeyValuePage>("/kv");

        Menu(page, "kv-export");

        Eventually(page, () => Assert.Equal(["eu", "us", "ap"], All(page, "action-region").Select(item => item.GetAttribute("data-key"))));
    }

    [Fact]
    public void Dialog_InOneRegion_DoesNotAsk()
    {
        ShowRegions();
        var page = Open<CountersPage>("/counters?region=us");

        Press(page, "counter-create");

        Find(page, "counter-name");
        Assert.Empty(All(page, "form-region"));
    }

    private void Asks<TPage>(string address, string button)
        where TPage : Microsoft.AspNetCore.Components.IComponent
    {
        var page = Open<TPage>(address);
        Assert.False(Find(page, button).HasAttribute("disabled"), button);
        Press(page, button);
        Find(page, "form-region");
    }
}
