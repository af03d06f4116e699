using System.Globalization;

namespace Quorate.Dashboard.Model;

/// <summary>Describes the overrides of alert rules.</summary>
internal static class OverrideWords
{
    /// <summary>The objects of an override.</summary>
    public static string ScopeOf(this Text text, AlertOverrideView item) => item.Match == AlertOverrideMatches.Prefix
        ? text["Override.OfPrefix", item.Subject]
        : Format.Name(item.Subject);

    /// <summary>What an override changes.</summary>
    public static string ValuesOf(this Text text, AlertOverrideView item)
    {
        if (!item.Enabled)
        {
            return text["Override.Off"];
        }

        List<string> parts = [];
        if (item.Threshold is { } limit)
        {
            parts.Add(text["Override.ThresholdIs", limit.ToString("#,0.######", CultureInfo.InvariantCulture)]);
        }

        if (item.ForMs is { } delay)
        {
            parts.Add(text["Override.DelayIs", text.Duration(TimeSpan.FromMilliseconds(delay))]);
        }

        if (item.ExpectedErrors is { Count: > 0 } errors)
        {
            parts.Add(text.Count("Expected.Count", errors.Count));
        }

        if (item.PayloadsHidden is not null)
        {
            parts.Add(text["Expected.Hidden"]);
        }

        return parts.Count == 0 ? text["Override.AsRule"] : string.Join(text["Board.Comma"], parts);
    }

    /// <summary>The label of the button that adjusts a rule for the object of a problem.</summary>
    public static string AdjustFor(this Text text, HealthProblem problem) => problem.Info.About switch
    {
        ObjectKind.Queue or ObjectKind.JobQueue => text["Override.AdjustQueue"],
        _ when problem.Kind == ProblemKinds.TasksUnattended => text["Override.AdjustQueue"],
        ObjectKind.Reader => text["Override.AdjustGroup"],
        ObjectKind.Lock => text["Override.AdjustLock"],
        ObjectKind.System => text["Override.AdjustSystem"],
        ObjectKind.Node => text["Override.AdjustNode"],
        _ => text["Override.AdjustObject"],
    };
}
