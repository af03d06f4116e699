using Microsoft.AspNetCore.Components;
using Quorate.Client;
using Quorate.Dashboard.Components.Controls;
using Quorate.Dashboard.Hosting;

namespace Quorate.Dashboard.Tests.Controls;

public class ConfirmButtonTests : ConsoleContext
{
    private readonly List<string?> _reasons = [];
    private bool _done;

    [Fact]
    public void Submit_NameNotTyped_IsDisabledAndDoesNothing()
    {
        var dialog = Show("n1");
        Type(dialog, "confirm-input", "n");

        Submit(dialog, "confirm-dialog");

        Assert.True(Find(dialog, "confirm-submit").HasAttribute("disabled"));
        Assert.Empty(_reasons);
    }

    [Fact]
    public void Submit_NameTyped_HandsOverTheReason()
    {
        var dialog = Show("n1");
        Type(dialog, "confirm-input", "n1");
        Type(dialog, "confirm-reason", " drill ");

        Submit(dialog, "confirm-dialog");

        Assert.Equal(["drill"], _reasons);
    }

    [Fact]
    public void Submit_NoNameToType_NeedsNone()
    {
        var dialog = Show(null);

        Submit(dialog, "confirm-dialog");

        Assert.Equal([null], _reasons);
    }

    [Fact]
    public void Command_ReasonTyped_CarriesIt()
    {
        var dialog = Show("n1");

        Type(dialog, "confirm-reason", "drill");

        Assert.Equal("curl drill", Find(dialog, "confirm-dialog").QuerySelector("code")!.TextContent);
    }

    [Fact]
    public void Cancel_Clicked_ClosesAndDoesNothing()
    {
        var dialog = Show("n1");

        Press(dialog, "confirm-cancel");

        Eventually(dialog, () => Assert.Empty(All(dialog, "confirm-dialog")));
        Assert.False(_done);
    }

    [Fact]
    public void Submit_Done_ClosesTellsAndBeginsAnew()
    {
        var dialog = Show("n1");
        Type(dialog, "confirm-input", "n1");
        Submit(dialog, "confirm-dialog");
        Eventually(dialog, () => Assert.Empty(All(dialog, "confirm-dialog")));
        Assert.True(_done);

        Press(dialog, "stop");

        Assert.Equal("", Find(dialog, "confirm-input").GetAttribute("value") ?? "");
    }

    [Fact]
    public void Submit_Done_ShowsTheResultAsText_UntilTheNextDialogOpens()
    {
        var dialog = Show("n1");

        Submit(dialog, "confirm-dialog");

        Assert.Equal("Stopped <b>n1</b>.", Find(dialog, "confirm-result").TextContent);
        Press(dialog, "stop");
        Eventually(dialog, () => Assert.Empty(All(dialog, "confirm-result")));
    }

    [Fact]
    public void Name_IsMarkedAsRequired_AndTheButtonIsRed()
    {
        var dialog = Show("n1");

        Assert.Contains("(required)", Find(dialog, "confirm-input").Closest("label")!.TextContent);
        Assert.DoesNotContain("(required)", Find(dialog, "confirm-reason").Closest("label")!.TextContent);
        Assert.Contains("critical", Find(dialog, "confirm-submit").ClassList);
    }

    [Fact]
    public void Submit_Fails_SaysWhyAndStaysOpen()
    {
        var dialog = Show(null, _ => throw new HttpRequestException("connection refused"));

        Submit(dialog, "confirm-dialog");

        Assert.Contains("connection refused", Find(dialog, "confirm-error").TextContent);
        Assert.False(Find(dialog, "confirm-submit").HasAttribute("disabled"));
        Assert.Empty(All(dialog, "confirm-result"));
    }

    [Fact]
    public void Dialog_ClosedWhileItWorks_OffersNoCancel_AndReportsTheFailure()
    {
        var response = new TaskCompletionSource();
        var dialog = Show(null, _ => response.Task);
        Submit(dialog, "confirm-dialog");
        Eventually(dialog, () => Assert.Contains("Continue in background", Find(dialog, "confirm-cancel").TextContent));

        Press(dialog, "confirm-cancel");
        Eventually(dialog, () => Assert.Empty(All(dialog, "confirm-dialog")));
        response.SetException(new ExplainedException("No quorum."));

        Eventually(dialog, () => Assert.Equal("Stop: No quorum.", Find(dialog, "confirm-result").TextContent));
    }

    private IRenderedComponent<ConfirmButton> Show(string? typed, Func<string?, Task>? confirm = null)
    {
        var button = Framed<ConfirmButton>(builder =>
        {
            builder.OpenComponent<ConfirmButton>(0);
            builder.AddComponentParameter(1, nameof(ConfirmButton.Needs), Dashboard.Model.Permission.Account);
            builder.AddComponentParameter(1, nameof(ConfirmButton.Heading), "Stop");
            builder.AddComponentParameter(2, nameof(ConfirmButton.Action), "Stop");
            builder.AddComponentParameter(3, nameof(ConfirmButton.TypeToConfirm), typed);
            builder.AddComponentParameter(4, nameof(ConfirmButton.Command), (Func<string?, string>)(reason => $"curl {reason}"));
            builder.AddComponentParameter(5, nameof(ConfirmButton.OnSave), (Func<QuorateClient, string?, Task>)Save);
            builder.AddComponentParameter(
                5, nameof(ConfirmButton.Target), Targets.Immutable(new(new HttpClient()), "n1"));
            builder.AddComponentParameter(6, nameof(ConfirmButton.OnDone), EventCallback.Factory.Create(this, () => _done = true));
            builder.AddComponentParameter(7, nameof(ConfirmButton.Result), (Func<string?>)(() => "Stopped <b>n1</b>."));
            builder.AddComponentParameter(8, "data-testid", "stop");
            builder.CloseComponent();
        });
        Press(button, "stop");
        return button;

        Task Save(QuorateClient client, string? reason)
        {
            if (confirm is not null)
            {
                return confirm(reason);
            }

            _reasons.Add(reason);
            return Task.CompletedTask;
        }
    }
}
