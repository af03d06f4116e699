using System.Globalization;

namespace Quorate.Dashboard.Hosting;

/// <summary>
/// The stored object that a dialog creates, changes or deletes. <see cref="Definitions"/> has each kind.
/// </summary>
/// <param name="Shown">
/// What the user has seen of it. Null if the dialog creates it, or reads its target when it opens.
/// </param>
/// <param name="ReadAsync">Returns its current state; null if it does not exist.</param>
public sealed record Definition(
    QuorateClient Client, string Name, DefinitionState? Shown, Func<Task<DefinitionState?>> ReadAsync)
{
    /// <summary>
    /// False if its routes accept no <c>If-Match</c>. The dialog then compares just before it writes.
    /// </summary>
    public bool HasRevision { get; init; } = true;

    /// <summary>Whether a later read cannot change what the dialog does.</summary>
    internal bool IsReadOnce { get; init; }

    /// <summary>
    /// Whether ordinary traffic can change it faster than a user can confirm. The user may then include it.
    /// </summary>
    internal bool CanBeBusy { get; init; }

    /// <summary>The region, if the dialog lets the user choose it.</summary>
    internal string? ChosenRegion { get; init; }
}

/// <param name="Revision">Null if the gateway reports none.</param>
/// <param name="Fields">What a dialog can overwrite, as it is shown after a conflict.</param>
public sealed record DefinitionState(long? Revision, JsonElement Fields)
{
    /// <summary>The object as the gateway returned it.</summary>
    internal object Stored { get; init; } = default!;

    /// <summary>The value of <c>If-Match</c>; null if there is none.</summary>
    internal string? Tag
    {
        get => field ?? Revision?.ToString(CultureInfo.InvariantCulture);
        init;
    }

    /// <summary>Two states with the same identity are the same to a dialog.</summary>
    internal string Identity
    {
        get => field ?? Tag ?? Fields.GetRawText();
        init;
    }

    /// <summary>A revision that traffic does not change, but that a new object of the same name does.</summary>
    internal long? RevisionWithoutTraffic { get; init; }

    internal T As<T>() => (T)Stored;
}

/// <summary>How each kind of definition is read and compared.</summary>
internal static class Definitions
{
    public static Definition Account(QuorateClient client, string name, AccountView? shown) => Of(
        client, name, shown, () => client.GetAccountAsync(name),
        account => State(account.Revision, new { Roles = List(account.Roles) }));

    public static Definition Role(QuorateClient client, string name, RoleView? shown) => Of(
        client, name, shown, () => FindAsync(client.ListRolesAsync(), role => role.Name == name),
        role => State(role.Revision, new { Grants = List(role.Grants.Select(TextOf)) }));

    public static Definition Queue(QuorateClient client, string name, QueueView? shown) => Of(
        client, name, shown, () => client.GetQueueAsync(name),
        queue => State(queue.Revision, new { queue.Configuration, queue.CreatedAt }));

    public static Definition Collection(QuorateClient client, string name, CollectionView? shown) => Of(
        client, name, shown, () => client.GetCollectionAsync(name),
        collection => State(collection.Revision, new { collection.ConflictStrategy, collection.CreatedAt }));

    public static Definition Limit(QuorateClient client, string name, LimitView? shown) => Of(
        client, name, shown, () => client.GetLimitAsync(name),
        limit => State(limit.Revision, new { limit.Permits, limit.WindowMs }));

    /// <summary>The account's revision also changes with each transfer, so an edit compares the settings.</summary>
    public static Definition LedgerAccount(QuorateClient client, string name, LedgerAccountView? shown) => Of(
        client, name, shown, () => client.GetLedgerAccountAsync(name),
        account => State(revision: null, new { account.Issuer, account.LowBalance })) with
    {
        HasRevision = shown is null,
    };

    public static Definition Counter(QuorateClient client, string name, CounterView? shown) => Of(
        client, name, shown, () => client.GetCounterAsync(name),
        counter => State(counter.Revision, new { counter.Value })) with
    {
        CanBeBusy = true,
    };

    public static Definition Rule(QuorateClient client, string name, AlertRuleView? shown) => Of(
        client, name, shown, async () => (await FindRuleAsync(client, name))!,
        rule => State(rule.Revision, new { rule.Expression, rule.ForMs, rule.Severity, rule.Advice, rule.Enabled }));

    public static Definition Override(
        QuorateClient client, string rule, string match, string subject, AlertOverrideView? shown) => Of(
        client, $"{rule} {match} {subject}", shown,
        async () => (await FindRuleAsync(client, rule))?.Overrides?
            .FirstOrDefault(each => each.Match == match && each.Subject == subject)!,
        each => State(each.Revision, new { each.Threshold, each.ForMs, each.Enabled, each.ExpectedErrors }));

    public static Definition Channel(QuorateClient client, string name, AlertChannelView? shown) => Of(
        client, name, shown, () => FindAsync(client.ListAlertChannelsAsync(), channel => channel.Name == name),
        each => State(each.Revision, new { each.Kind, each.Host, each.Severity, each.View, each.ErrorTexts }));

    public static Definition System(QuorateClient client, string name, SystemConnection? shown) => Of(
        client, name, shown, () => client.GetSystemConnectionAsync(name),
        system => State(system.Revision, new { system.ConnectionString }));

    public static Definition View(QuorateClient client, string name, SavedView? shown) => Of(
        client, name, shown, () => client.GetSavedViewAsync(name),
        view => State(
            view.Revision,
            new { Regions = List(view.Regions), Systems = List(view.Systems), Prefixes = List(view.Prefixes) }));

    public static Definition Routing(QuorateClient client, string name, EventRoutingView? shown) => Of(
        client, name, shown, () => client.GetEventRoutingAsync(),
        routing => State(routing.Version, new { routing.Rules }));

    internal static Definition Of<T>(
        QuorateClient client, string name, T? shown, Func<Task<T>> read, Func<T, DefinitionState> describe)
        where T : class?
    {
        return new Definition(client, name, StateOf(shown), async () => StateOf(await read().UnlessGoneAsync()));

        DefinitionState? StateOf(T? stored) => stored is null ? null : describe(stored) with { Stored = stored };
    }

    internal static async Task<T> FindAsync<T>(Task<Page<T>> list, Func<T, bool> isWanted) =>
        (await list).Items.FirstOrDefault(isWanted)!;

    internal static async Task<AlertRuleView?> FindRuleAsync(QuorateClient client, string name) =>
        await FindAsync(client.ListAlertRulesAsync(), rule => rule.Name == name);

    internal static DefinitionState State(long? revision, object fields) =>
        new(revision, JsonSerializer.SerializeToElement(fields, ContractJson.Options));

    internal static string List(IEnumerable<string> items) => string.Join(", ", items);

    internal static string TextOf(AccessGrant grant) => $"{grant.Area}:{grant.Level}:{grant.Prefix}".TrimEnd(':');
}
