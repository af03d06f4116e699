using Quorate.Client;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A system that was added to the shared gateways for one test.</summary>
internal sealed class Fronted(GuardedFixture gateways) : IAsyncDisposable
{
    public string Name { get; } = $"s{Guid.NewGuid():N}";

    public SystemWatch Watch => gateways.Plain.Service<SystemSet>().Require(Name);

    /// <summary>Previews and executes actions.</summary>
    public QuorateClient Actor { get; private set; } = gateways.Admin;

    private QuorateClient Client => gateways.Admin;

    public static async Task<Fronted> AddAsync(GuardedFixture gateways, string connectionString)
    {
        var system = new Fronted(gateways);
        await gateways.Admin.PutSystemAsync(system.Name, connectionString);
        await system.UntilAsync(view => view.ReadAt is not null);
        if (gateways.Alternates)
        {
            await ReadByAsync(gateways, gateways.Strict, system.Name);
        }

        return system;
    }

    /// <summary>Waits until another gateway has received the system and its key, and has polled it successfully.</summary>
    public static Task ReadByAsync(GuardedFixture gateways, ClusterFixture gateway, string name) =>
        gateways.Time.UntilAsync(() => gateway.Service<SystemSet>().Find(name)?.View.ReadAt is not null);

    /// <summary>
    /// Makes the <see cref="Actor"/> an account that may manage only the objects with these prefixes.
    /// </summary>
    public async Task AsTeamAsync(params string[] prefixes)
    {
        await Client.PutRoleAsync(
            Name, [.. prefixes.Select(
                each => new AccessGrant(AccessAreas.Systems, AccessLevels.Manage, $"{Name}/{each}"))]);
        Actor = gateways.At(gateways.Plain, await gateways.TokenAsync(Name, Name));
    }

    /// <summary>Has it read again and again, without waiting for its turn.</summary>
    public Task UntilAsync(Predicate<SystemView> holds) => UntilAsync(() => Task.FromResult(holds(Watch.View)));

    /// <summary>The rows of a facet, once they are as expected.</summary>
    public async Task<IReadOnlyList<T>> RowsAsync<T>(Predicate<IReadOnlyList<T>>? are = null)
        where T : SystemRow
    {
        IReadOnlyList<T> rows = [];
        await UntilAsync(async () => (rows = (await Client.ListSystemRowsAsync<T>(Name)).Items) is var read && (are?.Invoke(read) ?? read.Count > 0));
        (await gateways.Plain.Api.GetAsync(Routes.SystemRows(SystemFacets.Of(typeof(T))))).Ok();
        return rows;
    }

    /// <summary>The row of this name, once it is as expected.</summary>
    public async Task<T> RowAsync<T>(string name, Predicate<T> holds)
        where T : SystemRow
    {
        T? row = null;
        await UntilAsync(async () =>
            (row = (await Client.ListSystemRowsAsync<T>(Name, search: name)).Items.FirstOrDefault(each => each.Name == name && holds(each))) is not null);
        return row!;
    }

    /// <summary>Waits until a rule finds a problem, but not until it fires.</summary>
    /// <param name="subject">What follows the system's name.</param>
    public async Task<HealthProblem> FindingAsync(string kind, string subject, double value)
    {
        HealthProblem? found = null;
        await gateways.Time.UntilAsync(() => (found = gateways.Plain.Service<HealthMonitor>().Verdicts.Select(verdict => verdict.Problem)
            .FirstOrDefault(problem => problem.Kind == kind && problem.Subject == $"{Name}/{subject}" && problem.Value == value)) is not null);
        return found!;
    }

    /// <summary>Waits until the gateway reports a problem of this kind in it. The rule has no delay meanwhile.</summary>
    public async Task AlertAsync(string kind)
    {
        await Client.UpdateAlertRuleAsync(kind, new(ForMs: 0));
        try
        {
            await UntilAsync(async () => (await Client.GetProblemsAsync()).Items
                .Any(problem => problem.Kind == kind && problem.Subject!.StartsWith(Name, StringComparison.Ordinal)));
        }
        finally
        {
            await Client.DeleteAlertRuleAsync(kind);
        }
    }

    public Task<SystemEntries> LookAsync(string what, string target, string? position = null, DateTimeOffset? from = null, string? text = null, int? limit = null) =>
        Client.InspectSystemAsync(Name, what, target, position, from, text, limit);

    /// <summary>Plans an action on a key without applying it.</summary>
    public Task<Plan> PlanAsync(string action, string target, SystemActionRequest request) =>
        Watch.Attached.Get<ISystemActions>().PlanAsync(ActionInfo.Of(action), target, request, null!, null!);

    /// <summary>Expects the preview to fail.</summary>
    /// <returns>The error message.</returns>
    public async Task<string> PreviewFailsAsync(string code, string action, string target, SystemActionRequest? request = null)
    {
        var error = await Assert.ThrowsAsync<QuorateException>(() => Client.PreviewSystemActionAsync(Name, action, target, request ?? new()));
        Assert.True(error.Code == code, $"{error.Code}: {error.Message}");
        return error.Message;
    }

    /// <param name="between">Happens between preview and action.</param>
    public async Task<IReadOnlyList<SystemChange>> ActAsync(string action, string target, SystemActionRequest? request = null, Func<Task>? between = null)
    {
        var preview = await Actor.PreviewSystemActionAsync(Name, action, target, request ??= new());
        await (between?.Invoke() ?? Task.CompletedTask);
        return (await Actor.ActOnSystemAsync(Name, action, target, request with { Preview = preview.Id }, "a test"))
            .Changes;
    }

    public async ValueTask DisposeAsync() => await Client.DeleteSystemAsync(Name);

    public async Task UntilAsync(Func<Task<bool>> holds)
    {
        // Most conditions hold after one poll. The others wait for a server, and must leave it the CPU.
        var pauseMs = 10;
        for (var end = DateTime.UtcNow + Eventually.Deadline; !await holds(); pauseMs = Math.Min(pauseMs * 3 / 2, 250))
        {
            Assert.True(DateTime.UtcNow < end, $"{Watch.View.Freshness} {string.Join('\n', Watch.View.Gaps)}\n{string.Join('\n', Watch.Picture.Rows.SelectMany(rows => rows.Take(5)))}");
            Watch.Refresh();
            gateways.Time.AdvanceRound();
            await Task.Delay(pauseMs);
        }
    }
}
