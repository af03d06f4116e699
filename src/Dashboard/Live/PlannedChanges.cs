namespace Quorate.Dashboard.Live;

/// <summary>Compares planned operations with the current values. It reads with the user's permissions, so a voter sees no denied value.</summary>
internal static class PlannedChanges
{
    private static readonly JsonElement Null = JsonElement.Parse("null");

    /// <param name="branch"><c>compare</c> or <c>then</c>.</param>
    public static List<JsonElement> PartsOf(ProposalView proposal, string branch) =>
        proposal.Change is { } change && Member(change, branch) is { ValueKind: JsonValueKind.Array } parts ? [.. parts.EnumerateArray()] : [];

    /// <summary>An object's members on one line.</summary>
    public static string MembersOf(JsonElement part, params string[] except) => string.Join(", ", part.EnumerateObject()
        .Where(member => member.Value.ValueKind != JsonValueKind.Null || member.Name == "value").Where(member => !except.Contains(member.Name))
        .Select(member => $"{member.Name}: {JsonDiff.Readable(member.Value.GetRawText())}"));

    /// <param name="compares">False for a proposal that has ended: the current value is no longer what it replaces.</param>
    public static async Task<PlannedChange> OfAsync(QuorateClient client, JsonElement operation, bool compares)
    {
        var op = TextOf(operation, "op");
        string[] possible = op switch
        {
            OperationNames.Put or OperationNames.Delete => ["collection", "cache", "key"],
            OperationNames.Get => ["key"],
            OperationNames.Add or OperationNames.Set => ["counter"],
            OperationNames.Renew or OperationNames.Release => ["lock"],
            OperationNames.Proclaim or OperationNames.Resign => ["election"],
            OperationNames.Publish => ["topic"],
            _ => ["queue"],
        };
        var target = Array.Find(possible, member => TextOf(operation, member).Length > 0) ?? "";
        var (name, key) = (TextOf(operation, target), TextOf(operation, "key"));
        JsonElement? value = op is OperationNames.Put or OperationNames.Set && operation.TryGetProperty("value", out var given) ? given : null;
        var change = new PlannedChange($"{op}.{target}", target == "collection" ? $"{name} / {key}" : name, CurrentValue.NotApplicable, null, value)
        {
            Options = MembersOf(operation, "op", target, target == "collection" ? "key" : "op", value is null ? "op" : "value"),
        };
        return !compares || op == OperationNames.Get ? change : target switch
        {
            "key" => await CompareAsync(change, client.GetKeyAsync(name), found => change with
            {
                Before = found.Value ?? Null,
                DropsLifetime = op == OperationNames.Put && ((found.ExpiresAt is not null && Member(operation, "ttlMs") is null)
                    || (found.SessionId is not null && Member(operation, "sessionId") is null)),
            }),
            "collection" => await CompareAsync(change, client.GetDocumentAsync(name, key), found => change with { Before = found.Value ?? Null }),
            "cache" => await CompareAsync(change, client.GetCachedAsync(name, fresh: true), found => change with { Before = found.Value }),
            "counter" => await CompareAsync(change, client.GetCounterAsync(name), found => change with
            {
                Before = Json(found.Value),
                After = value ?? Json(found.Value + (Member(operation, "delta")?.GetDecimal() ?? 0)),
            }),
            _ => change,
        };
    }

    /// <returns>Null if the request has neither a body nor a target whose state can be shown.</returns>
    public static async Task<PlannedChange?> OfAsync(QuorateClient client, ApprovalView approval)
    {
        if (PurgeOf(approval) is { } purge)
        {
            var planned = new PlannedChange("purge.queue", purge.Queue, CurrentValue.NotApplicable, null, null);
            return await CompareAsync(
                planned, client.PreviewPurgeAsync(purge.Queue, purge.Request),
                found => planned with { After = Json(new { purge.Request.State, Messages = found.Purged }) });
        }

        var (method, path) = approval.Request.Split(' ', 2) is [var verb, var target] ? (verb, target.Split('?')[0]) : ("", "");
        JsonElement? body = new JsonText(approval.Body) is { Error: null } json ? json.Value : null;
        var segments = path.Split('/').Select(Uri.UnescapeDataString).SkipWhile(segment => segment != "v1").Skip(1).ToArray();
        return (method, segments) switch
        {
            ("PUT" or "DELETE", ["access", "accounts", var name]) => await WithAsync("account", name, client.GetAccountAsync(name), each => new { each.Roles }),
            ("PUT" or "DELETE", ["access", "roles", var name]) => await WithAsync("role", name, RoleAsync(name), each => new { each!.Grants }),
            ("DELETE", ["queues", var name]) =>
                await WithAsync("queue", name, client.GetQueueAsync(name), each => new { each.Ready, each.Delayed, each.InFlight, each.Dead }),
            ("DELETE", ["locks", var name]) =>
                await WithAsync("lock", name, client.GetLockAsync(name), each => new { Holders = each.Holders.Select(holder => holder.Owner) }),
            _ => body is null ? null : new PlannedChange("request", "", CurrentValue.NotApplicable, null, body),
        };

        Task<PlannedChange> WithAsync<T>(string kind, string name, Task<T> read, Func<T, object> shown)
        {
            var change = new PlannedChange($"{method.ToLowerInvariant()}.{kind}", name, CurrentValue.NotApplicable, null, method == "PUT" ? body : null);
            return CompareAsync(change, read, found => change with { Before = Json(shown(found)) });
        }

        async Task<RoleView?> RoleAsync(string name) => (await client.ListRolesAsync()).Items.FirstOrDefault(role => role.Name == name);
    }

    /// <returns>Null unless the request is a purge with a valid body.</returns>
    public static RequestedPurge? PurgeOf(ApprovalView approval)
    {
        var segments = approval.Request.Split('?')[0].Split('/');
        if (segments is not ["POST ", .., "v1", "queues", var queue, "purge"])
        {
            return null;
        }

        try
        {
            var request = JsonSerializer.Deserialize<PurgeRequest>(approval.Body, ContractJson.Options);
            return request is null ? null : new RequestedPurge(Uri.UnescapeDataString(queue), request);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static async Task<PlannedChange> CompareAsync<T>(PlannedChange change, Task<T> read, Func<T, PlannedChange> withCurrent)
    {
        try
        {
            return (await read.UnlessGoneAsync() is { } found ? withCurrent(found) : change) with { Current = CurrentValue.Read };
        }
        catch (Exception exception) when (Failures.IsExpected(exception))
        {
            return change with { Current = CurrentValue.Unreadable };
        }
    }

    private static JsonElement Json(object value) => JsonSerializer.SerializeToElement(value, ContractJson.Options);

    private static JsonElement? Member(JsonElement part, string name) =>
        part.TryGetProperty(name, out var member) && member.ValueKind != JsonValueKind.Null ? member : null;

    private static string TextOf(JsonElement part, string name) => Member(part, name) is { ValueKind: JsonValueKind.String } text ? text.GetString()! : "";
}

internal sealed record RequestedPurge(string Queue, PurgeRequest Request);
