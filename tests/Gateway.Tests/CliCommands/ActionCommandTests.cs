using System.CommandLine;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorate.Cli;
using Quorate.Core.StateMachine.Audit;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Tests.RedisData;
using Quorate.Gateway.Tests.Systems;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary><c>quorate system act</c> against real gateways and a real Redis.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class ActionCommandTests(GuardedFixture gateways) : RedisDataTestBase(gateways)
{
    private const string DeleteReady = "delete-jobs sidekiq:mail --all --state ready";

    [Fact]
    public void HelpAndCompletion_HaveEveryDeclaredAction_WithItsMembers()
    {
        using var help = new StringWriter();
        CommandTree.Parse(["system", "act", "--help"]).Invoke(new InvocationConfiguration { Output = help });
        var text = Regex.Replace(help.ToString(), @"\s+", " ");

        Assert.Contains("claim-entries PENDING-ENTRIES --group --to (--ids | --count) [--consumer]", text);
        Assert.All(ActionInfo.All, action => Assert.Contains(ActionOptions.UsageOf(action), text));
        Assert.Subset(Completions("system act s ").ToHashSet(), SystemActions.All.ToHashSet());
        Assert.Equal(["--error-group"], Completions("system act s retry-jobs q --error"));

        // A member of a new type would become an option for a string, which the request cannot hold.
        Assert.Equal(
            typeof(SystemActionRequest).GetProperties().Count(member => member.PropertyType == typeof(string) && member.Name != "Preview"),
            ActionOptions.All.Count(option => option is Option<string>));

        static IEnumerable<string> Completions(string line) => CommandTree.Create().Parse(line).GetCompletions().Select(item => item.Label);
    }

    [Theory]
    [InlineData("release-lock l --to x", "release-lock does not accept --to")]
    [InlineData("reset-offsets g", "reset-offsets requires --topic and --to")]
    [InlineData("retry-jobs q --state failed", "retry-jobs requires --jobs or --error-group or --all")]
    [InlineData("delete-key k --yes", "--reason is required")]
    [InlineData("delete-key k --confirm abc --reason ' '", "--reason is required")]
    [InlineData("delete-key k --confirm '' --reason r", "--confirm must be the id")]
    public async Task Misuse_IsNamed_BeforeAnyRequest(string line, string message) =>
        (await InProcess.OfflineAsync($"system act s {line}")).Failed(64, message);

    [Theory]
    [InlineData("retry q", "retry-jobs")]
    [InlineData("replay q --to r --count many", "--count")]
    [InlineData("create-topic t --settings compact", "--settings must be name=value")]
    [InlineData("create-topic t --settings a=1 --settings a=2", "but is 'a=2'")]
    public void Parser_RejectsAnUnknownAction_AndAMalformedValue(string line, string message) =>
        Assert.Contains(message, Assert.Single(CommandTree.Parse($"system act s {line}".Split(' ')).Errors).Message);

    [Fact]
    public async Task Options_OfEveryType_ReachTheRequest()
    {
        using var signals = new Signals();
        var line = "system act s create-topic t --partitions 3 --retention-ms -1 --settings a=b=c --settings d=";
        var call = new Call(CommandTree.Parse(line.Split(' ')), signals);

        var request = await ActionOptions.ReadAsync(call, ActionInfo.Of(SystemActions.CreateTopic));

        Assert.Equal(new() { Partitions = 3, RetentionMs = -1 }, request with { Settings = null });
        Assert.Equal(["[a, b=c]", "[d, ]"], request.Settings!.Select(pair => pair.ToString()));

        line = "system act s retry-jobs q --all --failed-since 2026-05-01T14:30:00+02:00";
        call = new Call(CommandTree.Parse(line.Split(' ')), signals);
        request = await ActionOptions.ReadAsync(call, ActionInfo.Of(SystemActions.RetryJobs));
        Assert.Equal(new DateTimeOffset(2026, 5, 1, 12, 30, 0, TimeSpan.Zero), request.FailedSince);
    }

    [RedisFact]
    public async Task Preview_ChangesNothing_AndItsConfirmationAppliesOnlyThatState()
    {
        var redis = await AttachRedisAsync();
        await redis.SayAsync("SET k old");
        var outdated = await ActAsync("delete-key k");
        Assert.Contains("can lose data", outdated.Errors);
        Assert.Equal("old", await redis.SayAsync("GET k"));

        await redis.SayAsync("SET k newer");
        (await ActAsync($"delete-key k {ConfirmationOf(outdated.Succeeded())} --reason r")).Failed(65, "changed since the preview");
        Assert.Equal("newer", await redis.SayAsync("GET k"));

        var current = ConfirmationOf((await ActAsync("delete-key k")).Succeeded());
        await Fronted.ReadByAsync(Gateways, Gateways.Strict, Name);
        Assert.EndsWith("Applied.\n", (await ActAsync($"delete-key k {current} --reason r", Gateways.Strict)).Succeeded());
        Assert.Equal("0", await redis.SayAsync("EXISTS k"));
    }

    [RedisFact]
    public async Task Value_FromStandardInput_IsStored_AndCannotSteerTheTerminal()
    {
        var redis = await AttachRedisAsync();
        using var shell = new Shell(Gateways.Plain);

        var outcome = await shell.RunAsync(
            $"quorate system act {Name} create-key k --key-type string --value - --yes --reason r", "\e[2J[red]x\n");

        Assert.Contains("[red]x", outcome.Succeeded());
        Assert.DoesNotContain('\e', outcome.Output + outcome.Errors);
        Assert.Equal("\e[2J[red]x", await redis.SayAsync("GET k"));
    }

    [RedisFact]
    public async Task ListedJobs_ThatAreSkipped_AreNamed()
    {
        var redis = await AttachRedisAsync(jobs: 3);

        var outcome = await ActAsync("delete-jobs sidekiq:mail --jobs j1 --jobs j9 --yes --reason r");

        Assert.EndsWith("Jobs changed: 1. Skipped: 1.\n", outcome.Succeeded());
        Assert.Contains("Skipped: Job j9", outcome.Errors);
        Assert.Equal("2", await redis.SayAsync("LLEN queue:mail"));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task LongOperation_IsFollowedToItsEnd_AndSparesLaterJobs()
    {
        var redis = await AttachRedisAsync(jobs: 3);
        var id = JsonElement.Parse((await ActAsync($"{DeleteReady} -o json")).Succeeded()).GetProperty("id");
        await SidekiqData.PushAsync(redis, 4, 4, "false");

        var outcome = await WhileBlockedAsync(redis, $"{DeleteReady} --confirm {id} --reason r -o json", () => Task.CompletedTask);

        var operation = JsonSerializer.Deserialize<SystemPreview>(outcome.Succeeded(), ContractJson.Options)!.Operation!;
        Assert.Equal((JobOperation.Done, 3L), (operation.State, operation.Changed));
        Assert.Equal("1", await redis.SayAsync("LLEN queue:mail"));
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Operation_ThatFailsAfterTheResponse_FailsTheCommand()
    {
        var redis = await AttachRedisAsync(jobs: 3);
        var confirmation = ConfirmationOf((await ActAsync(DeleteReady)).Succeeded());

        var outcome = await WhileBlockedAsync(
            redis, $"{DeleteReady} {confirmation} --reason r", () => redis.SayAsync("CONFIG SET min-replicas-to-write 1"));

        outcome.Failed(1, "The operation failed");
        Assert.Equal("3", await redis.SayAsync("LLEN queue:mail"));
        await AuditedAsync("done");
        await AuditedAsync("operation_failed");
    }

    [RedisFact]
    public async Task Operation_OfACrashedGateway_IsAuditedAsFailed_Once()
    {
        await AttachRedisAsync();
        var at = DateTimeOffset.UtcNow.AddMinutes(-2);
        var report = new
        {
            System = Name,
            Operation = new JobOperation(Name, "delete-jobs", "sidekiq:mail", JobOperation.Running, 9, 4, 4, 0, at, null),
            At = at,
            Request = new AuditContext("ada", "", "", "", AccessLevels.Manage, "actOnSystem", $"systems/{Name}/actions/delete-jobs/q"),
        };
        var put = new SharedRecords<object>(RecordBudget.JobOperations).Put(Name, report);
        await Gateways.Plain.Cluster.ExecuteAsync(put, WriteOptions.None, default);

        Assert.Equal(JobOperation.Failed, (await Gateways.Admin.GetJobOperationAsync(Name, Name)).State);
        Assert.Equal(JobOperation.Failed, (await Gateways.Admin.GetJobOperationAsync(Name, Name)).State);

        var record = await AuditedAsync("operation_failed");
        Assert.Equal(("ada", 1), (record.Account, record.Count));
    }

    [Fact]
    public async Task Action_AtAGatewayThatCannotReadTheConnectionString_NamesThatCause()
    {
        await using var gateway = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1");
        await gateway.Cluster.ExecuteAsync(SystemSet.Kept.Put("foreign", "AAAA"), WriteOptions.None, default);
        await Eventually.HoldsAsync(() => gateway.Service<SystemSet>().Find("foreign") is not null);

        (await gateway.QuorateAsync($"system act foreign {DeleteReady}")).Failed(1, "different Cluster:Secret");
    }

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Approval_CoversThePreview_ThatTheCommandNames()
    {
        var redis = await AttachRedisAsync(jobs: 3);
        await using var strict = await ClusterFixture.JoinAsync(
            Gateways.Plain, Gateways.Time.Register, "--Auth:Mode=Tokens", "--Approvals:Operations=actOnSystem");
        var approver = Gateways.At(strict, await Gateways.TokenAsync($"{Name}-approver", AccessRoles.Admin));
        await Fronted.ReadByAsync(Gateways, strict, Name);

        var pending = await ActAsync($"{DeleteReady} --yes --reason r", strict);
        pending.Failed(77, "Another user must grant approval");
        await SidekiqData.PushAsync(redis, 4, 4, "false");
        await approver.ApproveAsync(long.Parse(Regex.Match(pending.Errors, @"(?<=approval )\d+").ValueSpan, provider: null));
        Assert.Equal("4", await redis.SayAsync("LLEN queue:mail"));

        (await ActAsync($"{DeleteReady} --yes --reason r {ConfirmationOf(pending.Errors)}", strict)).Succeeded();
        Assert.Equal("1", await redis.SayAsync("LLEN queue:mail"));
    }

    private static string ConfirmationOf(string text) => Assert.Single(Regex.Matches(text, @"--confirm \S+")).Value;

    /// <summary>Waits for the one record of the job queue with this result.</summary>
    private async Task<AuditEntry> AuditedAsync(string result)
    {
        IReadOnlyList<AuditEntry> records = [];
        await Eventually.HoldsAsync(async () =>
        {
            records = (await Gateways.Admin.ListAuditAsync(resource: $"systems/{Name}/jobs/sidekiq%3Amail", result: result)).Items;
            return records.Count > 0;
        });
        return Assert.Single(records);
    }

    private Task<Shell.Outcome> ActAsync(string line, ClusterFixture? gateway = null) =>
        (gateway ?? Gateways.Plain).QuorateAsync($"system act {Name} {line}", Gateways.Plain.Token);

    private async Task<RedisServer> AttachRedisAsync(int jobs = 0)
    {
        var redis = Own(await RedisServer.StartAsync());
        await SidekiqData.PushAsync(redis, 1, jobs, "false");
        await AttachAsync(redis.Address, "create-key,delete-key,delete-jobs");
        return redis;
    }

    /// <summary>Redis holds all writes until the gateway has reported the operation as running.</summary>
    private async Task<Shell.Outcome> WhileBlockedAsync(RedisServer redis, string line, Func<Task> meanwhile)
    {
        await redis.SayAsync("CLIENT PAUSE 60000 WRITE");
        var command = ActAsync(line);

        // The second gateway learns of an operation just before the first one responds.
        var second = Gateways.At(Gateways.Strict, Gateways.Plain.Token!);
        await Eventually.HoldsAsync(async () => command.IsCompleted || (await second.ListJobOperationsAsync(Name)).Items is [_]);
        Assert.False(command.IsCompleted);
        await meanwhile();
        await redis.SayAsync("CLIENT UNPAUSE");
        return await command;
    }
}
