using Quorate.Common.Actions;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>The syntax of <c>quorate system act</c>. It names no action, so a new declaration needs no change here.</summary>
internal static class ActionCommand
{
    private static readonly Argument<string> Name = Word("system", "The name of the attached system.");
    private static readonly Argument<string> Action = CreateAction();
    private static readonly Argument<string> Target = Word(
        "target", "The object of the action, such as a key or the job queue sidekiq:mail. For pending entries, their stream.");
    private static readonly Option<string> Confirm = new("--confirm")
    {
        Description = "Apply the earlier preview that has this id. Needs the same options, and --reason.",
        HelpName = "preview",
    };

    private static readonly Option<bool> Yes = Flag<bool>("--yes", "Apply the new preview without a review. Needs --reason.");

    public static Command Create()
    {
        var command = new Command("act", "Previews an action, such as retry-jobs. Applies it only with --confirm or --yes.")
        {
            Name, Action, Target, Confirm, Yes,
        };
        foreach (var option in ActionOptions.All)
        {
            command.Add(option);
        }

        return command.Runs(RunAsync);
    }

    private static Argument<string> CreateAction()
    {
        var usages = ActionInfo.All.Select(ActionOptions.UsageOf).Order(StringComparer.Ordinal);
        var action = Word("action", string.Join('\n', usages.Prepend("One of these, each with its target and its options:")));
        action.HelpName = "action";
        return action.AcceptOnlyFromAmong([.. SystemActions.All]);
    }

    private static async Task RunAsync(Call call)
    {
        var action = ActionInfo.Of(call.Get(Action));
        var request = await ActionOptions.ReadAsync(call, action);
        var confirmed = call.Get(Confirm);
        if (confirmed is "" or ['-', ..])
        {
            throw new ExitException(Exit.Usage, "--confirm must be the id that the preview printed.");
        }

        if ((confirmed is not null || call.Get(Yes)) && string.IsNullOrWhiteSpace(call.Reason))
        {
            throw new ExitException(Exit.Usage, "--reason is required to apply an action.");
        }

        var run = new ActionRun(call, call.Get(Name), action, call.Get(Target), request);
        if (confirmed is not null)
        {
            await run.ApplyAsync(confirmed);
        }
        else if (call.Get(Yes))
        {
            await run.PreviewAndApplyAsync();
        }
        else
        {
            await run.PreviewAsync();
        }
    }
}
