using System.Text.Json;
using Microsoft.AspNetCore.Components;
using Quorate.Dashboard.Components.Controls;
using Quorate.Dashboard.Components.Pages.Incidents;
using Quorate.Dashboard.Tests.Fakes;
using static Quorate.Contracts.AlertOverrideMatches;

namespace Quorate.Dashboard.Tests.Pages;

public class ExpectedErrorTests : ConsoleContext
{
    private const string Rule = ProblemKinds.JobsFailed;
    private const string Queue = "shop/bull:mail";

    private static readonly string Path = Routes.AlertOverride(Rule, OneObject, Queue);

    private static readonly AlertOverrideView OfSystem = new(Rule, Prefix, "shop/")
    {
        Threshold = 5,
        ForMs = 60_000,
        ExpectedErrors = ["Bounced"],
        Revision = 3,
    };

    private static readonly AlertOverrideView OfQueue = OfSystem with { Match = OneObject, Subject = Queue };

    private AlertOverrideView[] _overrides = [];

    public ExpectedErrorTests()
    {
        var rule = new AlertRuleView(Rule, "jobs.failed > 0", 0, "warning", "", true, true);
        Gateway.List(Routes.AlertRules, () => new[] { rule with { Overrides = _overrides } });
        Gateway.Answer("PUT", $"{Path}?dryRun=true", new AlertOverrideChange(OfQueue, [], 0, 0));
        AcceptWrites();
    }

    private FakeGateway.Request Written => Gateway.Requests.Last(request => request.Asked == $"PUT {Path}");

    private PutAlertOverrideRequest Saved => JsonSerializer.Deserialize<PutAlertOverrideRequest>(Written.Body!, ContractJson.Options)!;

    [Fact]
    public void Marking_KeepsTheValuesOfTheOverrideThatApplied()
    {
        _overrides = [OfSystem];
        var page = ShowError("HTTP 404 for user 12345");

        Press(page, "error-expect");
        Save(page);

        Assert.Equal(new(5, 60_000, true) { ExpectedErrors = ["Bounced", "HTTP 404 for user <*>"] }, Saved);
    }

    [Fact]
    public void Marking_AfterAnotherChange_KeepsThatChange()
    {
        _overrides = [OfQueue];
        var page = ShowError("Declined");
        Press(page, "error-expect");
        Find(page, "override-preview");
        _overrides = [OfQueue with { Threshold = 9, ExpectedErrors = ["Late"], Revision = 4 }];
        Gateway.Refuse("PUT", Path, FakeGateway.Problem(412, ErrorCodes.RevisionMismatch));

        Submit(page, "confirm-dialog");
        Find(page, "confirm-conflict");
        AcceptWrites();
        Save(page);

        Assert.Equal(new(9, 60_000, true) { ExpectedErrors = ["Late", "Declined"] }, Saved);
        Assert.Contains("4", Written.Headers["If-Match"]);
    }

    [Fact]
    public void Marking_RejectsAMaskAlone_AndWarnsOfAPrefixThatWouldNotApply()
    {
        _overrides = [OfQueue];
        var page = ShowError("Declined");
        Press(page, "error-expect");

        Choose(page, "override-match", Prefix);
        Assert.Equal("Expected.NotApplying", Find(page, "expected-warning").GetAttribute("data-key"));
        Type(page, "expected-error", "<*>");
        Eventually(page, () => Assert.True(Find(page, "confirm-submit").HasAttribute("disabled")));
    }

    [Fact]
    public void HiddenError_CannotBeMarked() => Assert.Empty(All(ShowError(PayloadPolicies.Placeholder), "error-expect"));

    [Theory]
    [InlineData(" Late \n\nBounced\n", new[] { "Late", "Bounced" })]
    [InlineData("", new string[0])]
    public void Dialog_EditsAndRemovesThem(string typed, string[] expected)
    {
        _overrides = [OfQueue];
        var page = FramedWith<OverrideLine>(("Item", OfQueue));
        Assert.Equal("Bounced", Find(page, "override-expected-error").TextContent);

        Press(page, "override-edit");
        Type(page, "override-expected", typed);
        Save(page);

        Assert.Equal(expected, Saved.ExpectedErrors);
    }

    [Fact]
    public void Dialog_KeepsThoseThatAreHidden()
    {
        _overrides = [OfQueue with { ExpectedErrors = null, PayloadsHidden = PayloadPolicies.None }];
        var page = FramedWith<OverrideLine>(("Item", _overrides[0]));
        Assert.Contains("expected errors (hidden)", Find(page, "override").TextContent);

        Press(page, "override-edit");
        Find(page, "override-expected-hidden");
        Save(page);

        Assert.Null(Saved.ExpectedErrors);
    }

    [Fact]
    public void Dialog_CarriesThemIntoAMoreSpecificOverride_WhoseDelayCanBeAWeek()
    {
        _overrides = [OfSystem];
        var page = FramedWith<OverrideDialog>(("Rule", Rule));

        Press(page, "override-add");
        Type(page, "override-subject", Queue);
        Type(page, "override-seconds", "604800");
        Save(page);

        Assert.Equal(new(null, 604_800_000, true) { ExpectedErrors = ["Bounced"] }, Saved);
    }

    private static void Save<T>(IRenderedComponent<T> page)
        where T : IComponent
    {
        Find(page, "override-preview");
        Submit(page, "confirm-dialog");
        Find(page, "confirm-result");
    }

    private void AcceptWrites() => Gateway.Answer("PUT", Path, new AlertOverrideChange(OfQueue, [], 0, 0));

    private IRenderedComponent<IncidentErrors> ShowError(string error) => FramedWith<IncidentErrors>(
        ("Problem", IncidentExamples.Alert(Rule, Queue).Problem),
        ("Groups", new JobErrorGroup[] { new("id", error, 2, null, null, "1") }));
}
