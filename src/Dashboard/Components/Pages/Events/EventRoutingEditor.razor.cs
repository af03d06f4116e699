namespace Quorate.Dashboard.Components.Pages.Events;

/// <summary>The routing rules, edited as a whole and saved only over what was read.</summary>
public partial class EventRoutingEditor
{
    private List<Draft>? _rules;
    private IReadOnlyList<EventRule> _read = [];
    private EventRoutingView? _stored;
    private long _version;
    private string? _failure;

    private IReadOnlyList<EventRule> Rules => [.. _rules!.Select(rule => rule.ToRule())];

    private bool Dirty => _rules is not null && !Rules.SequenceEqual(_read);

    private bool CanSave => Dirty && _rules!.TrueForAll(rule => rule.IsComplete);

    protected override Task OnInitializedAsync() => RendererInfo.IsInteractive ? ReadAsync() : Task.CompletedTask;

    private async Task ReadAsync() => _failure = await Failures.OfAsync(async () => Take(await Client.GetEventRoutingAsync()), Text);

    private async Task SaveAsync(QuorateClient client, string? reason)
    {
        Take(await client.PutEventRoutingAsync(Rules, reason: reason));
        StateHasChanged();
    }

    private void Take(EventRoutingView routing)
    {
        _stored = routing;
        (_version, _read) = (routing.Version, routing.Rules);
        _rules = [.. routing.Rules.Select(Draft.Of)];
    }

    private void Move(int place) => (_rules![place - 1], _rules[place]) = (_rules[place], _rules[place - 1]);

    private void Merge(OtherChange other)
    {
        var change = other.Of<EventRoutingView>();
        var merged = change.MergeList(Rules, routing => routing.Rules);
        Take(change.After);
        _rules = [.. merged.Select(Draft.Of)];
    }

    private sealed class Draft
    {
        public string Pattern { get; set; } = "";

        public string Action { get; set; } = EventRuleActions.Forward;

        public string Target { get; set; } = "";

        public bool IsComplete => Pattern.Length > 0 && (Action == EventRuleActions.Drop || Target.Length > 0);

        public static Draft Of(EventRule rule) => new() { Pattern = rule.Pattern, Action = rule.Action, Target = rule.Target ?? "" };

        public EventRule ToRule() => new(Pattern.Trim(), Action, Action == EventRuleActions.Drop ? null : Target.Trim());
    }
}
