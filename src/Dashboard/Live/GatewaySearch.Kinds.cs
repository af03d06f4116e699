namespace Quorate.Dashboard.Live;

/// <summary>The kinds of objects that the search finds, and where each one opens.</summary>
internal sealed partial class GatewaySearch
{
    private const int MaxPage = 1000;

    /// <summary>Documents are searched with one request for each collection.</summary>
    private const int MaxCollections = 20;

    private Task<SearchResult>[] Primitives() =>
    [
        ListAsync(AccessAreas.Locks, "Palette.Lock", "lock", () => _client.ListLocksAsync(limit: Limit, search: query, cancellation: stop),
            each => (each.Name, Addresses.Lock(each.Name))),
        ListAsync(AccessAreas.Queues, "Palette.Queue", "queue", () => _client.ListQueuesAsync(limit: Limit, search: query, cancellation: stop),
            each => (each.Name, Addresses.Queue(each.Name))),
        ListAsync(AccessAreas.Elections, "Palette.Election", "election", () => _client.ListElectionsAsync(limit: Limit, search: query, cancellation: stop),
            each => (each.Name, Addresses.Election(each.Name))),
        ListAsync(AccessAreas.Keys, "Palette.Key", "key", () => _client.ListKeysAsync(query, Limit, cancellation: stop),
            each => (each.Key, Addresses.Key(each.Key))),
        ListAsync(AccessAreas.Counters, "Search.Counter", "plus", () => _client.ListCountersAsync(limit: Limit, search: query, cancellation: stop),
            each => (each.Name, Addresses.With("/counters", ("counter", each.Name)))),
        ListAsync(AccessAreas.Limits, "Search.Limit", "waiting", () => _client.ListLimitsAsync(limit: Limit, search: query, cancellation: stop),
            each => (each.Name, Addresses.With("/limits", ("limit", each.Name)))),
        ListAsync(AccessAreas.Barriers, "Search.Barrier", "pause", () => _client.ListBarriersAsync(limit: Limit, search: query, cancellation: stop),
            each => (each.Name, Filtered("/barriers", each.Name))),
        ListAsync(AccessAreas.Procedures, "Search.Procedure", "code", () => _client.ListProceduresAsync(limit: Limit, search: query, cancellation: stop),
            each => (each.Name, Addresses.Procedure(each.Name))),
        ListAsync(AccessAreas.Workflows, "Search.Workflow", "workflow", () => _client.ListWorkflowsAsync(limit: Limit, search: query, cancellation: stop),
            each => (each.Name, Addresses.Definition(each.Name))),
        ListAsync(AccessAreas.Workflows, "Search.Run", "workflow", () => _client.ListRunsAsync(limit: Limit, search: query, cancellation: stop),
            each => ($"{each.Workflow} / {each.Id}", Addresses.Run(each.Workflow, each.Id))),
        ListAsync(AccessAreas.Workflows, "Search.TaskQueue", "queue", () => _client.ListTaskQueuesAsync(limit: Limit, search: query, cancellation: stop),
            each => (each.Name, Addresses.TaskQueue(each.Name))),
        ListAsync(AccessAreas.Ledger, "Search.Ledger", "transfer", () => _client.ListLedgerAccountsAsync(limit: Limit, search: query, cancellation: stop),
            each => (each.Name, Addresses.LedgerAccount(each.Name))),
        WholeAsync(AccessAreas.Ledger, "Search.Meter", "activity", () => _client.ListLedgerMetersAsync(limit: MaxPage, cancellation: stop),
            each => (each.Prefix, "/meters")),
        ListAsync(null, "Search.Proposal", "check", () => _client.ListProposalsAsync(limit: Limit, search: query, cancellation: stop),
            each => (each.Subject, Addresses.Proposal(each.Id))),
        ListAsync(AccessAreas.Sessions, "Search.Session", "heal", () => _client.ListSessionsAsync(Limit, search: query, cancellation: stop),
            each => (each.Name ?? each.Id, Filtered("/sessions", query))),
        ListAsync(AccessAreas.Cluster, "Search.Client", "clients", () => _client.ListClientsAsync(Limit, search: query, cancellation: stop),
            each => (each.Name, Filtered("/clients", each.Name))),
    ];

    private IEnumerable<Task<SearchResult>> Administration(IReadOnlyList<RegionScope> regions)
    {
        var alerts = LimitedAccess.ReadsAlerts(user) ? null : AccessAreas.Cluster;
        yield return ListAsync(alerts, "Search.Incident", "warning", () => own.ListIncidentsAsync(search: query, limit: Limit, cancellation: stop),
            each => (text.Sentence(each),
                ShownRegion.Keep(Routes.IncidentPage(each.Id), regions.Count > 0 ? each.Region : null)));
        yield return WholeAsync(AccessAreas.Cluster, "Search.View", "now", () => own.ListSavedViewsAsync(stop),
            each => (each.Name, ViewPlaces.Overview(each.Name)));
        yield return WholeAsync(AccessAreas.Cluster, "Search.Channel", "events", () => own.ListAlertChannelsAsync(stop),
            each => (each.Name, Alerts("channels", null)));
        yield return WholeAsync(AccessAreas.Access, "Search.Account", "clients", () => own.ListAccountsAsync(MaxPage, cancellation: stop),
            each => (each.Name, Addresses.With("/access", ("account", each.Name))));
        yield return WholeAsync(AccessAreas.Access, "Search.Role", "shield", () => own.ListRolesAsync(stop), each => (each.Name, "/roles"));
        foreach (var (region, client) in regions.Select(each => (each.Id, each.Client)).DefaultIfEmpty((null, own)))
        {
            // Every region has the built-in rules.
            yield return WholeAsync(AccessAreas.Cluster, "Search.Rule", "warning", () => client.ListAlertRulesAsync(stop),
                each => each.BuiltIn || region is null ? (each.Name, Alerts("rules", null)) : ($"{region} / {each.Name}", Alerts("rules", region)));
            yield return WholeAsync(AccessAreas.Cluster, "Search.Silence", "pause", () => client.ListSilencesAsync(stop),
                each => ($"{each.Rule} {each.Subject}".TrimEnd(), Alerts("silences", region)));
        }

        if (store.Topology?.Consortium is not null)
        {
            yield return WholeAsync(AccessAreas.Cluster, "Search.Motion", "election", () => own.ListMotionsAsync(cancellation: stop),
                each => (each.Summary, Addresses.Motions));
            yield return WholeAsync(AccessAreas.Cluster, "Search.Policy", "shield", () => own.ListPoliciesAsync(stop),
                each => ($"{ConsensusWords.Area(each.Area, text)} {each.Prefix}".TrimEnd(), Addresses.Motions));
            yield return WholeAsync(AccessAreas.Links, "Search.Link", "transfer", () => own.ListClusterLinksAsync(cancellation: stop),
                each => (each.Name, Addresses.With(Addresses.ClusterLinks, ("link", each.Name))));
        }

        static string Alerts(string view, string? region) => Addresses.With(Addresses.Alerts, ("view", view), (Addresses.TabField, region));
    }

    private Task<SearchResult>[] Events() =>
    [
        WholeAsync<EventTopicCount>(AccessAreas.Events, "Search.EventTopic", "events", async () => new((await own.GetEventStatisticsAsync(stop)).Topics, null),
            each => (each.Topic, Addresses.EventsView(null, each.Topic))),
        WholeAsync<EventRule>(AccessAreas.Events, "Search.EventRule", "events", async () => new((await own.GetEventRoutingAsync(stop)).Rules, null),
            each => (each.Pattern, Addresses.EventsView(EventViews.Routing))),
    ];

    private Task<SearchResult> SettingsAsync() => WholeAsync<SettingView>(
        AccessAreas.Cluster, "Search.Setting", "admin", async () => new((await own.GetSettingsAsync(stop)).Items, null),
        each => (each.Key, Filtered("/settings", each.Key)));

    /// <summary>Scans one page of each system that allows browsing. If the scan is incomplete, an entry continues it in the key browser.</summary>
    private IEnumerable<Task<SearchResult>> ExternalKeys() => store.Systems
        .Where(system => system.Capabilities?.Contains(SystemCapabilities.Keys) is true && user.May(Permission.Read(AccessAreas.Systems, $"{system.Name}/")))
        .Select(async system =>
        {
            var (prefix, isPartial) = (EscapedNames.Escape(query), false);
            var found = await ListAsync(
                null, "Palette.Key", "key", ScanAsync, each => ($"{system.Name} / {each.Name}", KeyPlaces.Keys(system.Name, each.Name)));
            var browser = Addresses.With(Addresses.Systems + "/keys", (SystemPlaces.SystemField, system.Name), ("prefix", prefix));
            return isPartial ? found with { Entries = [.. found.Entries, new(text["Search.Scan"], "search", $"{system.Name} / {query}…", browser)] } : found;

            async Task<Page<SystemKey>> ScanAsync()
            {
                var page = await own.ListSystemKeysAsync(system.Name, prefix, limit: Limit, cancellation: stop);
                isPartial = page.NextCursor is not null || page.Skipped is not null;
                return new([.. page.Keys.Where(key => !key.IsNameCut)], null);
            }
        });

    /// <summary>Every region has these objects, so each is listed once.</summary>
    /// <param name="home">The gateway's own region, whose copies are preferred.</param>
    private IEnumerable<Task<SearchResult>> Replicated(string? home)
    {
        yield return DocumentsAsync(home);
        if (store.Topology is not ({ Consortium: not null } or { Engine: not null }))
        {
            yield return EntriesAsync(AccessAreas.Blobs, () => _client.ListBlobsAsync(limit: Limit, search: query, cancellation: stop),
                each => new(text["Search.Blob"], "blob", each.Id, Filtered(Addresses.Blobs, each.Id)));
        }

        if (store.Regions is not null)
        {
            yield return EntriesAsync(AccessAreas.Documents, () => _client.ListConflictsAsync(prefix: query, limit: Limit, cancellation: stop),
                each => new(text["Palette.Conflict"], "conflict", $"{each.Collection} / {each.Key}", Addresses.Conflict(each.Id)));
        }
    }

    /// <summary>Finds collections by name, and documents by the prefix of their key or of <c>collection/key</c>.</summary>
    private async Task<SearchResult> DocumentsAsync(string? home)
    {
        List<CollectionView> all = [];
        var collections = await ListAsync(
            AccessAreas.Documents, "Search.Collection", "document", ReadAsync, each => (each.Name, Addresses.CollectionOf(each.Name)));
        var searched = all.OrderByDescending(IsNamed).Take(MaxCollections).Select(collection => ListAsync(
            AccessAreas.Documents, "Search.Document", "document",
            () => own.In(collection.Region).ListDocumentsAsync(
                collection.Name, IsNamed(collection) ? query[(collection.Name.Length + 1)..] : query, MaxOfEach, cancellation: stop),
            each => ($"{each.Collection} / {each.Key}", ShownRegion.Keep(Addresses.Document(each.Collection, each.Key), collection.Region))));
        return await SearchResult.JoinAsync([Task.FromResult(collections with { HasMore = collections.HasMore || all.Count > MaxCollections }), .. searched]);

        bool IsNamed(CollectionView collection) => query.StartsWith(collection.Name + "/", StringComparison.Ordinal);

        async Task<Page<CollectionView>> ReadAsync()
        {
            var page = await _client.ListCollectionsAsync(limit: MaxPage, cancellation: stop);
            all = [.. page.Items.OrderBy(each => each.Region != home).DistinctBy(each => each.Name)];
            return Matching(page with { Items = all }, each => each.Name);
        }
    }

    private Task<SearchResult>[] Rows(SystemView system)
    {
        return
        [
            RowsAsync<SystemQueue>("Palette.Queue", "queue"), RowsAsync<SystemLock>("Palette.Lock", "lock"), RowsAsync<SystemLag>("Search.Reader", "transfer"),
            RowsAsync<SystemMember>("Palette.Node", "cluster"), RowsAsync<SystemLeader>("Search.Leader", "leader"),
            RowsAsync<SystemConflict>("Palette.Conflict", "conflict"),
        ];

        Task<SearchResult> RowsAsync<T>(string kind, string icon)
            where T : SystemRow => EntriesAsync(
                null,
                () => _client.ListSystemRowsAsync<T>(system.Name, Limit, search: query, cancellation: stop),
                row => new(KindOf(row) ?? text[kind], icon, $"{row.System} / {row.Name}", AddressOf(row), row.Region));

        string? KindOf(SystemRow row) => row switch
        {
            SystemQueue { Jobs: not null } => text["Search.JobQueue"],
            SystemQueue or SystemLag => text.Word("RowKind", row.Type),
            _ => null,
        };

        string AddressOf(SystemRow row) =>
            row is SystemLag { Type: "group" } && system.Kind == "kafka" ? TopicPlaces.Group(row.System, row.Name) : SystemPlaces.AddressOf(row);
    }
}
