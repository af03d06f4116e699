using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorate.Common.Hosting;
using static Quorate.Cli.Config.ConfigSection;

namespace Quorate.Cli.Config;

/// <summary>Compares a file with a gateway. It sends only reads and dry runs.</summary>
internal sealed partial class ConfigPlan(Call call, ConfigFile file, GatewayConfig gateway)
{
    public ConfigFile File => file;

    public GatewayConfig Gateway => gateway;

    /// <summary>An object comes after the objects that it refers to.</summary>
    public List<ConfigChange> Writes { get; } = [];

    /// <summary>The objects that only the gateway has. An object comes before the objects that it refers to.</summary>
    public List<ConfigChange> Deletions { get; } = [];

    /// <summary>The objects that only the gateway has, but that are never deleted, each with the reason.</summary>
    public List<(ObjectId Id, string Reason)> Protected { get; } = [];

    /// <summary>The file's overrides that match no object. A dry run adds the new ones.</summary>
    public IEnumerable<ObjectId> Unmatched => file.Objects.Keys.Where(gateway.Unmatched.Contains);

    public int Unchanged => file.Objects.Count - Writes.Count;

    public static async Task<ConfigPlan> CreateAsync(Call call, ConfigFile file)
    {
        var plan = new ConfigPlan(call, file, await GatewayConfig.ReadAsync(call.Client, file.Sections, call.Stop));
        foreach (var (id, given) in file.Objects)
        {
            await plan.CompareAsync(id, given);
        }

        await plan.Gateway.FindUnfinishedRunsAsync(file.Objects.ContainsKey);
        plan.FindDeletions();
        return plan;
    }

    /// <summary>Has the gateway validate a <c>PUT</c> without executing it.</summary>
    /// <param name="connects">Whether the gateway also tests the connection to a system.</param>
    public Task<JsonElement> DryRunAsync(ObjectId id, JsonObject body, bool connects)
    {
        var offline = id.Section == Systems && !connects ? "&validateOnly=true" : "";
        var path = $"{id.Section.Route(id.Name)}?dryRun=true{offline}";
        return call.Client.SendJsonAsync(HttpMethod.Put, path, ConfigChange.ElementOf(body), call.Reason, call.Stop);
    }

    private static string MeasureOf(JsonNode? expression) => Comparison().Replace((string)expression!, "").Trim();

    private static string Masked(ObjectId id, string secret) =>
        id.Section == Systems ? ConnectionText.MaskSecrets(secret) : SystemConnection.Mask;

    private static bool IsSameConnection(JsonNode first, JsonNode second) =>
        ConnectionText.Canonical((string)first!) == ConnectionText.Canonical((string)second!);

    [GeneratedRegex(@"(?:[<>]=?|[=!]=)[^<>=]*$")]
    private static partial Regex Comparison();

    private async Task CompareAsync(ObjectId id, JsonObject given)
    {
        if (gateway.WhyReadOnly(id) is { } reason)
        {
            file.Errors.Add(id, null, $"This {id.Section.Noun} {reason}, so the file cannot define it.");
            return;
        }

        var defaults = DefaultsOf(id, given);
        var body = ConfigSchema.Complete(id.Section.Schema, given, defaults);
        if (id.Section == Workflows)
        {
            WorkflowSteps.RemoveDefaults(id.Name, body);
        }

        var after = ConfigSchema.Sorted(body);
        var before = CurrentOf(id);
        var secretField = id.Section.SecretField;
        if (secretField is not null)
        {
            body[secretField] = file.Secrets[id];
            after[secretField] = Masked(id, file.Secrets[id]);
        }

        if (id.Section == Systems && before?[secretField!] is { } stored && IsSameConnection(stored, after[secretField!]!))
        {
            after[secretField!] = stored.DeepClone();
        }

        var fields = after.Where(field => !JsonNode.DeepEquals(field.Value, before?[field.Key]))
            .Select(field => new FieldChange(field.Key, ConfigChange.ElementOf(before?[field.Key]), Shown(field.Key))).ToList();
        if (before is not null && (id.Section == Overrides || id.Section == Queues || id.Section == Workflows))
        {
            // An omitted threshold, delay or limit has no default that could differ from the stored one.
            var removed = before.Where(field => !after.ContainsKey(field.Key));
            fields.AddRange(removed.Select(field => new FieldChange(field.Key, ConfigChange.ElementOf(field.Value), null)));
            foreach (var field in removed)
            {
                body[field.Key] = null;
            }
        }

        if (secretField is not null && !fields.Exists(field => field.Field == secretField)
            && await SecretDiffersAsync(id, before!))
        {
            fields.Add(
                new(secretField, ConfigChange.ElementOf(before![secretField]), Shown(secretField)) { SecretDiffers = true });
        }

        if (before is null || fields.Count > 0)
        {
            Writes.Add(new(id, before is null ? "create" : "update", fields, body)
            {
                Revision = gateway.RevisionOf(id),
            });
        }

        // A variable's value is never shown, even where it is not in the place of a secret.
        JsonElement? Shown(string field) =>
            ConfigChange.ElementOf(field == secretField ? Masked(id, (string)given[field]!) : after[field]);
    }

    /// <returns>
    /// Null unless the object changes a built-in rule. A rule that measures something else replaces the built-in rule.
    /// </returns>
    private JsonObject? DefaultsOf(ObjectId id, JsonObject given)
    {
        var defaults = gateway.Defaults.GetValueOrDefault(id);
        if (id.Section != Rules)
        {
            return null;
        }

        if (defaults is not null && MeasureOf(given["expression"] ?? defaults["expression"]) == MeasureOf(defaults["expression"]))
        {
            return defaults;
        }

        var missing = Array.FindAll(["expression", "severity", "advice"], field => given[field] is null);
        if (missing is not [] && defaults is not null)
        {
            file.Errors.Add(
                id, "expression", $"This built-in rule tests {defaults["expression"]}. Only its comparison can be changed.");
        }
        else if (missing is not [])
        {
            file.Errors.Add(
                id, missing[0], $"There is no built-in rule of this name, and a custom rule needs {string.Join(", ", missing)}.");
        }

        return null;
    }

    private JsonObject? CurrentOf(ObjectId id) =>
        gateway.Objects.TryGetValue(id, out var stored) ? ConfigSchema.Sorted(stored) : null;

    /// <summary>The gateway never returns a secret, but a dry run reports whether a request has the stored one.</summary>
    private async Task<bool> SecretDiffersAsync(ObjectId id, JsonObject current)
    {
        var field = id.Section.SecretField!;
        if (!((string)current[field]!).Contains(SystemConnection.Mask, StringComparison.Ordinal))
        {
            return false;
        }

        var probe = current.DeepClone().AsObject();
        probe[field] = file.Secrets[id];
        probe.Remove("view");
        try
        {
            return !(await DryRunAsync(id, probe, connects: false)).TryGetProperty("matchesStored", out _);
        }
        catch (QuorateException error) when (error.Problem.Field == field || error.Code == ErrorCodes.SystemUnavailable)
        {
            // The validation of the change reports why the new secret does not work.
            return true;
        }
    }

    private void FindDeletions()
    {
        var access = new CallerAccess(file, gateway);
        foreach (var id in Enumerable.Reverse(file.Sections).SelectMany(gateway.Stored).Except(file.Objects.Keys))
        {
            if (access.WhyProtected(id) is { } reason)
            {
                Protected.Add((id, reason));
            }
            else
            {
                Deletions.Add(new(id, gateway.Defaults.ContainsKey(id) ? "reset" : "delete", [], null)
                {
                    Revision = gateway.EmptyQueues.GetValueOrDefault(id, gateway.RevisionOf(id)),
                });
            }
        }
    }
}
