namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>What the processes of a command load, and when they end.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Category", "Slow")]
public sealed class ProcessTests(ClusterFixture cluster) : IDisposable
{
    private readonly Shell _shell = new(cluster);

    public void Dispose() => _shell.Dispose();

    [ServerFact("ps")]
    public async Task Lock_LoadsNeitherTheServerNorIcu()
    {
        const string Script = "quorate lock cli-maps -- sh -c 'cat /proc/$PPID/maps /proc/$(ps -o ppid= -p $PPID | xargs)/maps'";

        var maps = (await _shell.RunAsync(Script)).Succeeded();

        Assert.Contains("Quorate.Client.dll", maps);
        Assert.All(["Quorate.Gateway.dll", "Microsoft.AspNetCore", "AWSSDK", "libicu"], name => Assert.DoesNotContain(name, maps));
    }

    /// <summary>The supervisor starts before the lock is granted.</summary>
    [ServerTheory("curl", "pgrep")]
    [InlineData("$supervisor", "ran\n")]
    [InlineData("$waiter", "")]
    public async Task Command_OfAWaiter_RunsOnlyIfTheWaiterSurvives(string killed, string output)
    {
        var name = $"cli-{Guid.NewGuid():N}";
        var held = (await cluster.Api.PostAsync($"{Routes.Lock(name)}/acquire", """{"owner":"test","ttlMs":600000}""")).Ok();

        // The output ends only when the supervisor has ended too.
        var outcome = await _shell.RunAsync($$"""
            dotnet "$CLI" lock {{name}} -- echo ran & waiter=$!
            until supervisor=$(pgrep -P $waiter); do sleep 0.02; done
            kill -KILL {{killed}}
            while pgrep -P $waiter >&2 || ps -o stat= -p $supervisor | grep -qv Z; do sleep 0.02; done
            curl -sf -o /dev/null --oauth2-bearer "${QUORATE_TOKEN:-none}" $QUORATE_URL{{Routes.Lock(name)}}/release \
              --json '{"owner":"test","fencingToken":{{held["fencingToken"]}} }'
            wait $waiter || true
            """);

        Assert.Equal(output, outcome.Succeeded());
        Assert.DoesNotContain("Exception", outcome.Errors);
    }
}
