using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using Quorate.Dashboard.Components.Controls;
using Quorate.Dashboard.Components.Pages.Audit;
using Quorate.Dashboard.Live;

namespace Quorate.Dashboard.Tests.Pages;

public class AuditPageTests : ConsoleContext
{
    private static readonly AuditEntry Forced = new(
        7, new DateTimeOffset(2026, 5, 1, 12, 0, 0, TimeSpan.Zero), "anna", "oidc", AccessLevels.Manage, "forceReleaseLock", "locks/orders%2F1", null, "lock_force_released", 42, null, "stuck", "10.0.0.7", null);

    [Fact]
    public void Page_Entries_SayWhoDidWhatToWhich()
    {
        Gateway.Answer("GET", $"{Routes.Audit}?level=manage&limit=100", new Page<AuditEntry>([Forced, Forced with { Id = 6, Account = "", Result = "unauthorized", OperationId = "listKeys", Resource = "kv", Count = 30 }], null));

        var page = Open<AuditPage>("/audit?level=manage");

        Eventually(page, () => Assert.Equal(2, All(page, "audit-row").Count));
        var rows = All(page, "audit-row").Select(row => Line(row).TextContent).ToList();
        Assert.All(["anna", "10.0.0.7", "force release lock", "locks/orders/1", "stuck"], word => Assert.Contains(word, rows[0], StringComparison.Ordinal));
        Assert.Contains("list keys × 30", rows[1], StringComparison.Ordinal);
        Assert.Equal($"{Routes.AuditExport}?level=manage", Find(page, "audit-export").GetAttribute("href"));
    }

    [Fact]
    public void Deletion_InATransaction_IsNamedInTheRow_ThePanelAndTheTrail()
    {
        var entry = Forced with
        {
            OperationId = "runTransaction", Resource = "txn", Parts = ["kv/a", "kv/b"], Deleted = ["kv/b"],
        };
        Gateway.List(Routes.Audit, () => (AuditEntry[])[entry]);

        var page = Open<AuditPage>("/audit?entry=7");
        var trail = Render<AuditTrail>(parameters => parameters.Add(each => each.Of, Routes.Key("b")));

        Eventually(page, () => Assert.Matches(
            @"(?s)run transaction: delete key.*kv/b", Line(Find(page, "audit-row")).TextContent));
        Eventually(page, () => Assert.Matches(@"kv/b\s+deleted", All(page, "audit-path")[0].TextContent));
        Eventually(trail, () => Assert.Contains("anna deleted key", Find(trail, "audit-trail").TextContent));
    }

    [Fact]
    public void CorruptRecords_AreANotice()
    {
        var entries = new Page<AuditEntry>([Forced], null) { Gaps = [new(Forced.At, Forced.At)] };
        Gateway.Answer("GET", $"{Routes.Audit}?limit=100", entries);

        var page = Open<AuditPage>("/audit");

        Assert.Matches("around .*12:00.* are corrupt", Find(page, "list-gap").TextContent);
    }

    [Theory]
    [InlineData("/audit?level=manage", "level=manage&", "lock_force_released", "lock force released")]
    [InlineData("/audit", "", "messages_awaited", "waited for messages")]
    [InlineData("/audit?account=anna", "account=anna&", "forbidden", "denied")]
    public void Page_ReadsTheFilterOfItsAddress_AndWordsItsResults(
        string address, string query, string result, string words)
    {
        var entries = new Page<AuditEntry>([Forced with { Result = result }], null);
        Gateway.Answer("GET", $"{Routes.Audit}?{query}limit=100", entries);

        var page = Open<AuditPage>(address);

        Assert.Contains(words, Line(Find(page, "audit-row")).TextContent);
        Assert.Equal(address == "/audit?level=manage", Find(page, "audit-kind-manage").HasAttribute("aria-current"));
    }

    [Theory]
    [InlineData(0, false, "The audit log begins at")]
    [InlineData(1, false, "Archive:AuditWrites")]
    [InlineData(0, true, "The archive is unavailable")]
    public void Page_WithoutEntries_SaysWhereTheLogEnds(int incompleteDays, bool isUnavailable, string words)
    {
        var end = new AuditEnd(Forced.At.AddDays(-incompleteDays), Forced.At, isUnavailable, "");
        Gateway.Answer("GET", $"{Routes.Audit}?limit=100", new Page<AuditEntry>([], isUnavailable ? "next" : null) { End = end });

        var page = Open<AuditPage>("/audit");

        Eventually(page, () => Assert.Contains(words, Find(page, "audit-end").TextContent, StringComparison.Ordinal));
        Assert.Equal(!isUnavailable, page.Markup.Contains("No audit entries", StringComparison.Ordinal));
    }

    [Fact]
    public void TableExport_AcrossAGapOnALaterPage_Fails()
    {
        var end = new AuditEnd(Forced.At.AddDays(-1), Forced.At, false, "");
        Gateway.Answer("GET", $"{Routes.Audit}?limit=100", new Page<AuditEntry>([Forced], "next"));
        Gateway.Answer("GET", $"{Routes.Audit}?cursor=next&limit=100", new Page<AuditEntry>([], null) { End = end });
        JSInterop.SetupModule("./_content/Quorate.Dashboard/dashboard.js").Setup<string>("receive", _ => true)
            .SetResult("file");
        var page = Open<AuditPage>("/audit");
        Eventually(page, () => Assert.Single(All(page, "audit-row")));

        Menu(page, "table-export");
        Press(page, "export-csv");

        Eventually(page, () => Assert.Contains("The export would be incomplete", Find(page, "audit-error").TextContent));
    }

    /// <summary>Each refusal would stand in the audit against whoever opened a panel.</summary>
    [Theory]
    [InlineData(AccessAreas.Audit, 1)]
    [InlineData(AccessAreas.Data, 0)]
    public async Task Trail_IsAskedForOnlyByWhoMayReadIt(string area, int requests)
    {
        Gateway.Answer("GET", Routes.Identity, new IdentityView("ada", [], [new(area, AccessLevels.Read)]));
        Gateway.Answer("GET", $"{Routes.Audit}?resource=locks%2Fl&limit=5", new Page<AuditEntry>([Forced], null));
        await Services.GetRequiredService<CurrentUser>().StartAsync();

        var trail = Framed<AuditTrail>(builder =>
        {
            builder.OpenComponent<AuditTrail>(0);
            builder.AddComponentParameter(1, nameof(AuditTrail.Of), Routes.Lock("l"));
            builder.CloseComponent();
        });

        Eventually(trail, () => Assert.Equal((requests, requests), (All(trail, "audit-trail").Count, Gateway.Requests.Count(request => request.Asked.Contains(Routes.Audit, StringComparison.Ordinal)))));
    }

    [Fact]
    public async Task Trail_InByzantineMode_NamesTheMemberThatSigned()
    {
        Gateway.Answer("GET", Routes.Identity, new IdentityView("anna", [], [new(AccessAreas.Audit, AccessLevels.Read)]));
        Gateway.Answer("GET", $"{Routes.Audit}?resource=locks%2Fl&limit=5", new Page<AuditEntry>([Forced with { Member = "beta" }], null));
        await Services.GetRequiredService<CurrentUser>().StartAsync();

        var trail = Framed<AuditTrail>(builder =>
        {
            builder.OpenComponent<AuditTrail>(0);
            builder.AddComponentParameter(1, nameof(AuditTrail.Of), Routes.Lock("l"));
            builder.CloseComponent();
        });

        Eventually(trail, () => Assert.Equal("beta::anna", Find(trail, "audit-trail").QuerySelector("b")!.TextContent));
    }

    [Fact]
    public void Period_Chosen_StandsInTheAddressAndIsAskedFor()
    {
        Gateway.Answer("GET", $"{Routes.Audit}?limit=100", new Page<AuditEntry>([], null));
        Gateway.Answer("GET", $"{Routes.Audit}?from=2026-04-30T00%3A00%3A00.0000000Z&to=2026-05-02T00%3A00%3A00.0000000Z&limit=100", new Page<AuditEntry>([Forced], null));
        var page = Open<AuditPage>("/audit");

        var picker = page.FindComponent<MudDateRangePicker>();
        _ = picker.InvokeAsync(() => picker.Instance.DateRangeChanged.InvokeAsync(new DateRange(new DateTime(2026, 4, 30), new DateTime(2026, 5, 1))));

        Eventually(page, () => Assert.Single(All(page, "audit-row")));
        Assert.Equal("/audit?from=2026-04-30T00%3A00%3A00Z&to=2026-05-02T00%3A00%3A00Z", Address);
        Assert.Equal(["2026-04-30", "2026-05-01"], Find(page, "period").QuerySelectorAll("input").Select(day => day.GetAttribute("value")));
        Assert.Equal($"{Routes.AuditExport}?from=2026-04-30T00%3A00%3A00.0000000Z&to=2026-05-02T00%3A00%3A00.0000000Z", Find(page, "audit-export").GetAttribute("href"));
    }

    [Fact]
    public void Period_PartOfADay_StaysAsItIs()
    {
        Gateway.Answer("GET", $"{Routes.Audit}?from=2026-05-01T11%3A00%3A00.0000000Z&to=2026-05-01T13%3A00%3A00.0000000Z&limit=100", new Page<AuditEntry>([Forced], null));

        var page = Open<AuditPage>("/audit?from=2026-05-01T11:00:00Z&to=2026-05-01T13:00:00Z");

        Eventually(page, () => Assert.Single(All(page, "audit-row")));
        Assert.Equal(["2026-05-01", "2026-05-01"], Find(page, "period").QuerySelectorAll("input").Select(day => day.GetAttribute("value")));
        Assert.Equal("/audit?from=2026-05-01T11:00:00Z&to=2026-05-01T13:00:00Z", Address);
    }

    [Fact]
    public void Check_OfAChangedRecord_SaysWhere()
    {
        Gateway.Answer("GET", $"{Routes.Audit}?limit=100", new Page<AuditEntry>([Forced], null));
        Gateway.Answer("GET", Routes.AuditVerification, new AuditVerification(7, Forced.At, "1.jsonl was changed before line 3."));
        var page = Open<AuditPage>("/audit");

        Press(page, "audit-verify");

        Eventually(page, () => Assert.Contains("1.jsonl was changed before line 3.", Find(page, "audit-verified").TextContent, StringComparison.Ordinal));
    }
}
