using System.Text.Json.Nodes;
using static Quorate.Cli.Config.ConfigSection;

namespace Quorate.Cli.Config;

/// <summary>The current configuration of a gateway, in the shape of a file. Secrets are masked.</summary>
internal sealed class GatewayConfig(QuorateClient client, IdentityView caller, CancellationToken stop)
{
    public const string FromSettings = "comes from the gateway's settings";
    public const string BuiltIn = "is built in";

    /// <summary>For each of <see cref="Objects"/>.</summary>
    private readonly Dictionary<ObjectId, long> _revisions = [];

    public IdentityView Caller => caller;

    public bool IsAdministrator => caller.Grants.Any(grant => grant.Allows(AccessAreas.Everything, AccessLevels.Manage, null));

    public HashSet<ConfigSection> Sections { get; } = [];

    /// <summary>The objects that the API can change, with all their fields.</summary>
    public Dictionary<ObjectId, JsonObject> Objects { get; } = [];

    /// <summary>The objects that a file can refer to but cannot define, each with the reason.</summary>
    public Dictionary<ObjectId, string> ReadOnly { get; } = [];

    /// <summary>The defaults of the built-in rules.</summary>
    public Dictionary<ObjectId, JsonObject> Defaults { get; } = [];

    /// <summary>The grants of all roles but those of <see cref="RoleView.OfDeveloper"/>.</summary>
    public Dictionary<string, IReadOnlyList<AccessGrant>> Grants { get; } = [];

    /// <summary>The channels that are limited to each view.</summary>
    public Dictionary<ObjectId, IReadOnlyList<string>> ViewChannels { get; } = [];

    /// <summary>The overrides that match no object.</summary>
    public HashSet<ObjectId> Unmatched { get; } = [];

    /// <summary>The queues that are not in use, each with the revision that a later message would change.</summary>
    public Dictionary<ObjectId, long> EmptyQueues { get; } = [];

    /// <summary>The queues and workflows that an application needs, each with the reason.</summary>
    public Dictionary<ObjectId, string> InUse { get; } = [];

    public static async Task<GatewayConfig> ReadAsync(
        QuorateClient client, IReadOnlyList<ConfigSection> sections, CancellationToken stop)
    {
        var caller = await client.GetIdentityAsync(stop);
        if (caller.IsProvisional || caller.PermissionsAsOf is not null)
        {
            throw new ExitException(Exit.Unavailable, "The gateway cannot reach a leader, so its configuration may be outdated.");
        }

        var config = new GatewayConfig(client, caller, stop);
        await config.ReadAsync(sections, config.ReadSystemsAsync, Systems);
        await config.ReadAsync(sections, config.ReadAccessAsync, Roles, Accounts);

        // A view can name a system that the file deletes.
        await config.ReadAsync(sections.Contains(Systems) ? [Views] : sections, config.ReadViewsAsync, Views);
        await config.ReadAsync(sections, config.ReadRulesAsync, Rules, Overrides);
        await config.ReadAsync(sections, config.ReadChannelsAsync, Channels);
        await config.ReadAsync(sections, config.ReadQueuesAsync, Queues);
        await config.ReadAsync(sections, config.ReadWorkflowsAsync, Workflows);
        return config;
    }

    /// <summary>The objects of a section that an empty gateway does not have in this form, by name.</summary>
    public IEnumerable<ObjectId> Stored(ConfigSection section) => Objects.Keys
        .Where(id => id.Section == section && !JsonNode.DeepEquals(Objects[id], Defaults.GetValueOrDefault(id)))
        .OrderBy(id => id.Name, StringComparer.Ordinal);

    /// <summary>The value for <c>If-Match</c>, which is 0 for a new object.</summary>
    public long RevisionOf(ObjectId id) => _revisions.GetValueOrDefault(id);

    public bool Has(ObjectId id) => Objects.ContainsKey(id) || WhyReadOnly(id) is not null;

    public string? WhyReadOnly(ObjectId id) =>
        id.Section == Roles && !Objects.ContainsKey(id) && RoleView.OfDeveloper(id.Name) is not null
            ? BuiltIn
            : ReadOnly.GetValueOrDefault(id);

    /// <summary>Adds the workflows with an unfinished run to <see cref="InUse"/>. Each costs up to three searches.</summary>
    /// <param name="isKept">The objects that need no search, because they are not deleted.</param>
    public async Task FindUnfinishedRunsAsync(Func<ObjectId, bool> isKept)
    {
        string[] unfinished = [RunStatuses.Running, RunStatuses.Compensating, RunStatuses.Stuck];
        foreach (var id in Stored(Workflows).Where(id => !isKept(id)))
        {
            foreach (var status in unfinished.TakeWhile(_ => !InUse.ContainsKey(id)))
            {
                var runs = await client.ListRunsOfAsync(id.Name, status, limit: 1, null, null, null, null, stop);
                if (runs.Items.Count > 0)
                {
                    InUse[id] = "has unfinished runs";
                }
            }
        }
    }

    private static ExitException Denied(ConfigSection section, string? cause) => new(
        Exit.Denied,
        $"You may not read the section '{section.Name}'. {cause} Omit it from the file, or give export the other sections.");

    private static JsonObject FieldsOf<T>(ConfigSection section, T view) =>
        ConfigSchema.Complete(section.Schema, JsonSerializer.SerializeToNode(view, ClientJson.Of<T>())!.AsObject());

    private async Task ReadAsync(IReadOnlyList<ConfigSection> wanted, Func<Task> read, params ConfigSection[] sections)
    {
        if (Array.Find(sections, wanted.Contains) is not { } section)
        {
            return;
        }

        try
        {
            await read();
            Sections.UnionWith(sections);
        }
        catch (QuorateException error) when (error.Problem.Status == 403)
        {
            throw Denied(section, error.Problem.Detail);
        }
    }

    private void Add<T>(ObjectId id, T view, long? revision, string? whyReadOnly = null)
    {
        if (whyReadOnly is null)
        {
            Objects[id] = FieldsOf(id.Section, view);
            _revisions[id] = revision ?? 0;
        }
        else
        {
            ReadOnly[id] = whyReadOnly;
        }
    }

    private async Task ReadSystemsAsync()
    {
        // The list omits the systems that the caller may not read, and so would look complete.
        if (!IsAdministrator)
        {
            throw Denied(Systems, "This requires an administrator.");
        }

        foreach (var system in (await client.ListSystemsAsync(stop)).Items.DistinctBy(each => each.Name))
        {
            var id = new ObjectId(Systems, system.Name);
            try
            {
                var connection = system.Name == SystemView.Own ? null : await client.GetSystemConnectionAsync(system.Name, stop);
                Add(id, connection, connection?.Revision,
                    connection switch { null => BuiltIn, { Setting: not null } => FromSettings, _ => null });
            }
            catch (QuorateException error) when (error.Code == ErrorCodes.SystemNotFound)
            {
                ReadOnly[id] = system.Region is null ? "was removed a moment ago" : $"belongs to the region {system.Region}";
            }
        }
    }

    private async Task ReadAccessAsync()
    {
        foreach (var role in (await client.ListRolesAsync(stop)).Items)
        {
            Add(new(Roles, role.Name), role, role.Revision, role.BuiltIn ? BuiltIn : null);
            Grants[role.Name] = role.Grants;
        }

        string? cursor = null;
        do
        {
            var page = await client.ListAccountsAsync(cursor: cursor, cancellation: stop);
            foreach (var account in page.Items)
            {
                Add(new(Accounts, account.Name), account, account.Revision);
            }

            cursor = page.NextCursor;
        }
        while (cursor is not null);
    }

    private async Task ReadViewsAsync()
    {
        foreach (var view in (await client.ListSavedViewsAsync(stop)).Items)
        {
            var id = new ObjectId(Views, view.Name);
            Add(id, view, view.Revision, view.IsRestricted ? "has parts that your account may not read" : null);
            ViewChannels[id] = view.Channels;
        }
    }

    private async Task ReadRulesAsync()
    {
        // The list omits the custom rules on metrics that the caller may not read.
        if (!caller.Grants.Any(grant => grant.Allows(AccessAreas.Data, AccessLevels.Read, null)))
        {
            throw Denied(Rules, "This requires the permission data:read.");
        }

        foreach (var rule in (await client.ListAlertRulesAsync(stop)).Items)
        {
            var id = new ObjectId(Rules, rule.Name);
            Add(id, rule, rule.Revision);
            if (rule.BuiltIn)
            {
                Defaults[id] = FieldsOf(Rules, rule.Defaults!);
            }

            AddOverrides(rule);
        }
    }

    private void AddOverrides(AlertRuleView rule)
    {
        if (rule.HiddenOverrides > 0)
        {
            throw Denied(Rules, $"The rule {rule.Name} has overrides for objects that your account may not read.");
        }

        foreach (var each in rule.Overrides ?? [])
        {
            var id = new ObjectId(Overrides, $"{each.Rule} {each.Match} {each.Subject}");
            if (each.PayloadsHidden is not null)
            {
                throw Denied(Rules, $"The {id} has expected errors, which are payloads that your account may not read.");
            }

            Add(id, each, each.Revision);
            if (each.Status == AlertOverrideStatuses.NoMatch)
            {
                Unmatched.Add(id);
            }
        }
    }

    private async Task ReadQueuesAsync()
    {
        var queues = await Answers.AllAsync(
            cursor => client.ListQueuesAsync(limit: Answers.PageSize, cursor: cursor, cancellation: stop));
        foreach (var queue in queues)
        {
            var id = new ObjectId(Queues, queue.Name);
            Add(id, queue.Configuration, queue.Revision);
            if (queue is not { Ready: 0, Delayed: 0, InFlight: 0, Dead: 0, ContentRevision: { } revision })
            {
                InUse[id] = "has messages";
            }
            else if (queue.Consumers.Count > 0)
            {
                InUse[id] = "has had a consumer in the last 10 minutes";
            }
            else
            {
                EmptyQueues[id] = revision;
            }
        }
    }

    private async Task ReadWorkflowsAsync()
    {
        var workflows = await Answers.AllAsync(
            cursor => client.ListWorkflowsAsync(limit: Answers.PageSize, cursor: cursor, cancellation: stop));
        var taskQueues = await Answers.AllAsync(
            cursor => client.ListTaskQueuesAsync(limit: Answers.PageSize, cursor: cursor, cancellation: stop));
        var attended = taskQueues.Where(queue => queue.WorkerCount > 0).Select(queue => queue.Name).ToHashSet();
        foreach (var workflow in workflows)
        {
            var id = new ObjectId(Workflows, workflow.Name);
            if (workflow.Steps.Any(step => step.Queue is { } queue && attended.Contains(queue)))
            {
                InUse[id] = "has workers";
            }

            Add(id, workflow, workflow.Revision);
            WorkflowSteps.RemoveDefaults(workflow.Name, Objects[id]);
        }
    }

    private async Task ReadChannelsAsync()
    {
        foreach (var channel in (await client.ListAlertChannelsAsync(stop)).Items)
        {
            var id = new ObjectId(Channels, channel.Name);
            Add(id, channel, channel.Revision, channel.IsStored ? null : FromSettings);
            Objects.GetValueOrDefault(id)?.Insert(1, Channels.SecretField!, SystemConnection.Mask);
        }
    }
}
