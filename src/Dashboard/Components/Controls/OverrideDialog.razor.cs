using System.Globalization;

namespace Quorate.Dashboard.Components.Controls;

public partial class OverrideDialog(Clock clock)
{
    private const long MaxSeconds = OverrideScope.MaxDelayMs / 1000;

    /// <summary>The alerts of each rule and object, as they were when the dialog opened.</summary>
    private List<List<AlertView>> _choices = [];
    private int _chosen;
    private AlertRuleView? _view;
    private OverrideProposal? _proposal;
    private string? _failure;
    private string? _region;
    private string _rule = "";
    private string _match = AlertOverrideMatches.OneObject;
    private string? _subject;

    // As text, because a typing error must differ from "no value", which means the rule's own.
    private string? _threshold;
    private string? _seconds;
    private bool _enabled;

    /// <summary>Null until the user edits the expected errors. Until then, they are those of <see cref="Basis"/>.</summary>
    private string? _expected;

    /// <summary>The override whose values the form began with.</summary>
    private AlertOverrideView? _loaded;

    /// <summary>The rule of a new override.</summary>
    [Parameter]
    public string? Rule { get; set; }

    /// <summary>The override to edit.</summary>
    [Parameter]
    public AlertOverrideView? Item { get; set; }

    /// <summary>The alerts to propose an override for. The first one is chosen at first.</summary>
    [Parameter]
    public IReadOnlyList<AlertView> Alerts { get; set; } = [];

    [Parameter]
    public EventCallback OnDone { get; set; }

    private RegionScope Regional => Scope.In(_region);

    private string Subject => _subject ?? "";

    private AlertOverrideView? Stored => _loaded?.Match == _match && _loaded.Subject == Subject ? _loaded : null;

    private AlertOverrideView? Basis => Stored ?? ExpectedErrors.BasisOf(_view?.Overrides ?? [], _match, Subject);

    private bool EditsExpected => _rule == ProblemKinds.JobsFailed && Stored?.PayloadsHidden is null;

    private string ExpectedText => _expected ?? string.Join('\n', Basis?.ExpectedErrors ?? []);

    private List<string> Expected => ExpectedErrors.Parse(ExpectedText);

    private string? ExpectedFault => _enabled ? ExpectedErrors.FaultOf(Expected, Text) : null;

    /// <summary>Null keeps the stored errors, and an empty list removes them.</summary>
    private List<string>? ExpectedToSave => EditsExpected && (Stored is not null || Expected is not []) ? Expected : null;

    private string Label => Alerts.Count > 0
        ? Text.AdjustFor(Alerts[0].Problem)
        : Text[Item is null ? "Override.Add" : "Roles.Edit"];

    private string TestId => (Alerts.Count, Item) switch
    {
        ( > 0, _) => "incident-adjust",
        (_, null) => "override-add",
        _ => "override-edit",
    };

    private string Heading => Item is null
        ? Text["Override.Title", _rule]
        : Text["Override.TitleOf", Item.Rule, Text.ScopeOf(Item)];

    private bool IsComplete =>
        _view is not null && Subject != "" && IsNumber(_threshold) && IsDelay && ExpectedFault is null;

    private bool IsDelay => IsNumber(_seconds) && NumberOf(_seconds) is null or (>= 0 and <= MaxSeconds);

    private PutAlertOverrideRequest Request => _enabled
        ? new(NumberOf(_threshold), DelayMs, Enabled: true) { ExpectedErrors = ExpectedToSave }
        : new(Enabled: false);

    private long? DelayMs => NumberOf(_seconds) is { } seconds ? (long)Math.Round(seconds * 1000) : null;

    private string DelayHint => IsDelay
        ? Text["Override.DelayHint", Text.Duration(TimeSpan.FromMilliseconds(_view?.ForMs ?? 0))]
        : Text["Override.NoDelay", Format.Number(MaxSeconds), Text.Seconds(MaxSeconds)];

    private static double? NumberOf(string? text)
    {
        var isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number);
        return isNumber && double.IsFinite(number) ? number : null;
    }

    private static bool IsNumber(string? text) => string.IsNullOrWhiteSpace(text) || NumberOf(text) is not null;

    /// <summary>With all digits, so that a value that the user does not edit is saved unchanged.</summary>
    private static string? TextOf(double? number) => number?.ToString(CultureInfo.InvariantCulture);

    private string ThresholdHint(string measure, string comparison)
    {
        if (!IsNumber(_threshold))
        {
            return Text["Override.NoNumber"];
        }

        if (NumberOf(_threshold) is { } limit)
        {
            return $"{measure} {comparison} {TextOf(limit)}";
        }

        return Text["Override.ThresholdHint", _view?.Expression ?? ""];
    }

    private string NameOfChoice(int index) =>
        _choices.ElementAtOrDefault(index)?[0] is { } alert ? $"{alert.Rule} · {Format.Name(alert.Problem.Subject!)}" : "";

    private string Seen(OverrideProposal proposal) => proposal switch
    {
        { IsOfThreshold: true } => Text["Override.SeenValue", Format.Number(proposal.Highest)],
        { RegularPause: { } pause } => EvidenceWords.OfPauses(pause, Text),
        _ => Text["Override.SeenDuration", Text.Duration(proposal.Longest)],
    };

    private void EditExpected(string? text)
    {
        if ((text ?? "") != ExpectedText)
        {
            _expected = text ?? "";
        }
    }

    private async Task BeginAsync()
    {
        var byObject = Alerts.GroupBy(alert => (alert.Problem.Region, alert.Rule, alert.Problem.Subject));
        _choices = [.. byObject.Select(same => same.ToList())];
        if (_choices.Count > 0)
        {
            await ChooseAsync(0);
            return;
        }

        _rule = Item?.Rule ?? Rule!;
        _match = Item?.Match ?? AlertOverrideMatches.OneObject;
        _subject = Item?.Subject;
        Fill(Item);
        _failure = await Failures.OfAsync(ReadRuleAsync, Text);
    }

    private async Task ChooseAsync(int index)
    {
        var alert = _choices[index][0];
        _chosen = index;
        _region = alert.Problem.Region;
        _rule = alert.Rule;
        _match = AlertOverrideMatches.OneObject;
        _subject = OverrideScope.GroupOf(alert.Problem.Target) ?? alert.Problem.Subject;
        _view = null;
        _proposal = null;
        Fill(null);
        _failure = await Failures.OfAsync(() => ProposeAsync(alert.Problem.Target), Text);
    }

    private async Task ProposeAsync(ProblemTarget target)
    {
        var rule = await Definitions.FindRuleAsync(Regional.Client, _rule);
        var overrides = rule?.Overrides ?? [];
        var applying = OverrideScope.MostSpecific(overrides, target);

        // An override for the whole group would not apply where one for its topic exists.
        var added = new AlertOverrideView(_rule, _match, Subject);
        if (applying is not null && OverrideScope.MostSpecific([added, applying], target) == applying)
        {
            _subject = applying.Match == _match ? applying.Subject : target.Subject;
        }

        var probe = await Regional.Client.PutAlertOverrideAsync(_rule, _match, Subject, new(Enabled: true), dryRun: true);
        var alerts = Alerts.Where(alert => alert.Rule == _rule && probe.Override.Covers(alert.Problem.Target));
        _proposal = OverrideProposal.Of([.. _choices[_chosen].Union(alerts)], probe.Highest, clock.Now);

        // The new override replaces the one that applies, so it keeps that one's other and higher values.
        var proposed = _proposal.Request;
        Fill(applying);
        _threshold = TextOf(new[] { proposed.Threshold, applying?.Threshold }.Max());
        _seconds = TextOf(new[] { proposed.ForMs, applying?.ForMs }.Max() / 1000.0);
        _enabled = proposed.Enabled ?? _enabled;
        _view = rule;
    }

    private async Task ReadRuleAsync() => _view = await Definitions.FindRuleAsync(Regional.Client, _rule);

    private void Fill(AlertOverrideView? item)
    {
        _loaded = item;
        _threshold = TextOf(item?.Threshold);
        _seconds = TextOf(item?.ForMs / 1000.0);
        _enabled = item?.Enabled ?? true;
        _expected = null;
    }

    private void Merge(OtherChange other)
    {
        var change = other.Of<AlertOverrideView>();
        _threshold = change.Merge(_threshold, item => TextOf(item.Threshold));
        _seconds = change.Merge(_seconds, item => TextOf(item.ForMs / 1000.0));
        _enabled = change.Merge(_enabled, item => item.Enabled);
        _expected = string.Join('\n', change.MergeList(Expected, item => item.ExpectedErrors ?? []));
    }
}
