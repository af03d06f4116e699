namespace Quorate.EndToEnd;

public sealed class CommandLineTests(Terminal terminal) : IClassFixture<Terminal>
{
    private const string Stubborn = """
        quorate lock $name --ttl 6s -- sh -c 'trap "" TERM; timeout 300 sleep 300 & echo $! > child; wait' & holder=$!
        await test -s child
        export -f gone

        """;

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Manual_asPrinted_works() => Assert.Matches(
        """3 of 3 voters.*consistency +ok.*migrate \d+ leading.*a mistake.* \{"limit":100} Deleted.*mail 1 mail 2 quorate-.*rollback$""",
        await terminal.RunAsync(string.Concat(Terminal.Blocks("docs/guides/cli.md")) + "COMP_LINE='quorate kv ro' COMP_POINT=13 _quorate quorate ro; echo $COMPREPLY"));

    [TerminalFact]
    public async Task Manual_givesAServiceOnePrefix_andNoOther() => Assert.Matches(
        """\{"key":"orders/7","revision":\d+.*"code":"forbidden".*"area":"keys","level":"write"}\{"name":"orders-topics",""",
        await terminal.RunAsync(string.Concat(Terminal.Blocks("docs/security/rbac.md"))));

    [TerminalFact]
    public async Task Token_forAGatewayOnThisMachine_isNotHandedToTheProxy() =>
        Assert.Equal("0", await terminal.RunAsync($"http_proxy=http://127.0.0.1:{FreePort.Next()} no_proxy=example.org code quorate status"));

    /// <summary>As the README and the CLI guide print it, but for the port and the directories, and without building the sample again.</summary>
    [TerminalFact]
    [Trait("Category", "Extended")]
    public async Task Readme_installsTheTool_whichServesTheConsole_andGuardsAJob()
    {
        var (address, built) = ($"localhost:{FreePort.Next()}", $"--no-build -c {Paths.Configuration}");
        var blocks = Terminal.Blocks("docs/guides/cli.md", "bash");
        var script = $"""
            cd '{Paths.Repository}'; unset QUORATE_URL QUORATE_TOKEN
            {blocks[0]}
            PATH=$QUORATE_HOME/tools:$PATH
            quorate dev --urls http://{address} > $QUORATE_HOME/banner &
            await grep http $QUORATE_HOME/banner
            for file in _framework/blazor.web.js _content/MudBlazor/MudBlazor.min.css; do [ $(curl -sf {address}/$file | wc -c) -gt 1000 ]; done
            {blocks[1]}
            cd $QUORATE_HOME; echo 'echo by cron' > report.sh; chmod +x report.sh
            env -i PATH=/usr/bin:/bin QUORATE_HOME=$PWD DOTNET_ROOT=$(dirname $(realpath $(which dotnet))) sh -c '{Terminal.Blocks("docs/guides/cli.md", "crontab")[0].Split("* ")[^1].Replace("~/.dotnet", ".")}'
            cd '{Paths.Repository}'
            {Terminal.Blocks("README.md").Single().Replace("data/admin-token", "~/.quorate/dev/admin-token").Replace("nightly-report", "report")}
            dotnet run --project samples/Hello http://localhost:5080
            kill $!; wait $!
            """;

        Assert.Contains(await File.ReadAllTextAsync(Paths.Repository + "samples/Hello/Program.cs"), Terminal.Blocks("docs/guides/locks.md", "csharp"));
        Assert.Matches(@"Only I am here, with token \d+\. by cron .*fencingToken.*Only I am here", await terminal.RunAsync(script
            .Replace("dotnet pack", $"dotnet pack -c {Paths.Configuration}").Replace("dotnet run", $"dotnet run {built}")
            .Replace("--global", "--tool-path $QUORATE_HOME/tools")
            .Replace("~/.quorate", "$QUORATE_HOME").Replace("localhost:5080", address)));
    }

    [ServerTheory("bash")]
    [InlineData("STOP", "0 76")]
    [InlineData("KILL", "0 137")]
    [Trait("Category", "Slow")]
    public async Task Command_whoseGuardIsPausedOrKilled_isGoneBeforeTheNextBegins(string signal, string codes) => Assert.Equal(codes, await terminal.RunAsync($"""
        name={signal}; {Stubborn}
        kill -{signal} $holder
        code quorate lock $name -- bash -c 'gone child'
        kill -CONT $holder || true
        code wait $holder
        """));

    /// <summary>The pipe has no variables, two deadlines in the past, and two in the distant future.</summary>
    [TerminalFact]
    public async Task Supervisor_thatStartsLate_usesTheNewerDeadlines()
    {
        var output = await terminal.RunAsync("""
            mkfifo deadlines; exec 5<>deadlines
            head -c 20 /dev/zero >&5
            printf '\0\0\0\0\0\0\0\1%.0s' terminate kill >&5
            quorate '[supervise]' 5 echo ran
            """);

        Assert.Equal("ran", output);
    }

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Command_whoseLockIsTakenAway_isStopped() => Assert.Equal("76", await terminal.RunAsync($"""
        name=taken; {Stubborn}
        curl -sf -X DELETE $QUORATE_URL/api/v1/locks/taken --oauth2-bearer $QUORATE_TOKEN >&2
        code wait $holder
        await gone child
        """));

    [ServerFact("haproxy")]
    [Trait("Category", "Slow")]
    public async Task Gateway_thatFreezes_isLeft_byWhoHolds_andByWhoComes() => Assert.Equal("came 0", await terminal.RunAsync($"""
        port={FreePort.Next()}
        printf '%s\n' 'listen way' " bind 127.0.0.1:$port" ' server gateway {terminal.Gateway.Address.Authority}' > way.cfg
        haproxy -db -q -f way.cfg & way=$!
        await curl http://127.0.0.1:$port
        held="curl -s $QUORATE_URL/api/v1/locks/long --oauth2-bearer $QUORATE_TOKEN | grep -o 'expiresAt[^,]*'"
        QUORATE_URL=http://127.0.0.1:$port,$QUORATE_URL
        quorate lock long --ttl 18s -- sh -c 'touch begun; until [ -e go ]; do sleep 0.05; done' & holder=$!
        await test -e begun
        kill -STOP $way
        quorate lock other --try -- echo came
        await sh -c "$held >> ends; [ \$(sort -u ends | wc -l) -gt 2 -o ! -e /proc/$holder ]"
        touch go; code wait $holder
        """));

    [ServerFact("python3")]
    [Trait("Category", "Slow")]
    public async Task Doctor_withoutAQuorum_saysWhatToDo_andBundlesNoSecret()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync("--nodes", "1", "--Archive:Enabled", "false");
        Assert.Matches("""n1 .* n2 .* 69 \[.*"result":"critical".*Start the nodes.* 1 .*cluster.json.* 1$""", await Terminal.RunAsync(gateway: gateway, script: """
            quorate members add n2 >&2
            await sh -c 'quorate status | grep "2 of 2"'
            quorate members
            curl -sf -X POST $QUORATE_URL/api/v1/lab/nodes/n2/stop --oauth2-bearer $QUORATE_TOKEN >&2
            await sh -c '! quorate status'
            code quorate status
            quorate doctor -o json --bundle all.zip || echo $?
            python3 -m zipfile -e all.zip all; ls all
            code grep -rF $QUORATE_TOKEN all
            """));
    }

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Restore_besideAClusterThatWantsTwoPeople_waitsForTheSecond_andLeavesNothingOfAFailure() => Assert.Matches(
        @"^66 1 77 1 77 \{""name"":""b.tar"".* the cluster agreed$",
        await Terminal.RunAsync(gateway: null, script: $$"""
        export QUORATE_URL=http://127.0.0.1:{{FreePort.Next()}}
        start() { quorate dev --nodes 1 --urls $QUORATE_URL --Archive:Enabled false "$@" >&2 & await sh -c "curl -fK dev/curlrc $QUORATE_URL/api/v1/kv"; }
        api() { curl -s --fail-with-body --oauth2-bearer $QUORATE_TOKEN $QUORATE_URL/api/v1/"$@"; }
        start; export QUORATE_TOKEN=$(cat dev/admin-token)
        api access/accounts/second -X PUT --json '{"roles": ["admin"]}' >&2
        second=$(api access/accounts/second/tokens --json '{}' | grep -o 'qrt_\w*')
        api blobs/saved -X PUT -H content-type:text/plain -d precious >&2
        quorate backup b.tar >&2
        kill $!; wait $!; start --Approvals:Operations restore

        mkdir -p here/lost+found
        code quorate restore none.tar --data here
        sed s/precious/damaged./ b.tar > damaged.tar
        code quorate restore damaged.tar --data here --offline
        code quorate restore b.tar --data here
        code test "$(ls here)" != lost+found
        QUORATE_TOKEN=$second api approvals/$(api approvals | grep -oP '"id":"?\K\d+')/approve -X POST >&2
        code quorate restore b.tar --data elsewhere
        quorate restore b.tar --data here -o json
        grep -o 'the cluster agreed' here/acts.jsonl
        audited() { api audit | grep $(sha256sum < b.tar | cut -c1-64)'","result":"done'; }; await audited
        """));

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Signal_reachesTheWholeGroup_andTheNextCandidateLeads() => Assert.Equal("75 7 heard next", await terminal.RunAsync("""
        quorate elect e --ttl 1h -- sh -c 'trap "wait; exit 7" USR1; (trap "echo heard > inner; exit" USR1; touch ready; sleep 300 & wait) & wait' & leader=$!
        await test -e ready
        code quorate elect e --wait 100ms -- true
        kill -USR1 $leader
        code wait $leader
        cat inner
        quorate elect e --try -- echo next
        """));

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Signal_thatArrivesAsTheCommandEnds_doesNotReplaceItsExitCode() => Assert.Equal("7 7 7", await terminal.RunAsync("""
        for round in 1 2 3; do
            code quorate lock late -- sh -c '(touch "$0"; while kill -USR1 $PPID; do :; done) & until test -e "$0"; do :; done; exit 7' $round
        done
        """));

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task ExitCodes_areAsListed() => Assert.Equal("3 127 75 64 64 64 64 66 65 77 64 5 @a --try piped", await terminal.RunAsync("""
        code quorate lock a -- sh -c 'exit 3'
        code quorate lock a -- no-such-program
        code quorate lock a -- quorate lock a --try -- true
        code quorate lock a --ttl soon -- true
        code quorate kv put a '{"cut":'
        code quorate kv put a --strnig
        code quorate lock -- echo true
        code quorate kv get a
        code quorate kv put a 1 --if-revision 1
        QUORATE_TOKEN=wrong code quorate status
        printf 'caf\xe9' | code quorate kv put a
        echo 'exit 5' > a=b; chmod +x a=b; code quorate lock a -- ./a=b
        echo piped | quorate lock a -- xargs echo @a --try
        """));

    [TerminalFact]
    public async Task Streams_goIntoPipes_andEndWithThem() => Assert.Equal("w/a w.x", await terminal.RunAsync("""
        quorate kv watch w/ | head -1 | cut -f3 > keys && touch ended &
        quorate events tail 'w.*' --count 1 | cut -f2 > events &
        until [ -e ended -a -s events ]; do
          quorate kv put w/a 1 >&2
          curl -s $QUORATE_URL/api/v1/events/w.x --oauth2-bearer $QUORATE_TOKEN --json '{"payload":1}' >&2
        done
        cat keys events
        """));

    [TerminalFact]
    [Trait("Category", "Slow")]
    public Task Backup_toADirectory_isRestoredWithItsBlobs() => RehearseAsync("store/bucket/daily", "");

    [OptionalToolFact("rclone")]
    [Trait("Category", "Slow")]
    public Task Backup_toS3_isRestoredWithItsBlobs() => RehearseAsync("s3://bucket/daily", $"""
        port={FreePort.Next()}
        export AWS_ACCESS_KEY_ID=key AWS_SECRET_ACCESS_KEY=secret AWS_REGION=us-east-1 AWS_ENDPOINT_URL=http://127.0.0.1:$port
        rclone serve s3 store --addr 127.0.0.1:$port --auth-key key,secret &
        await curl $AWS_ENDPOINT_URL
        """);

    private async Task RehearseAsync(string place, string prepare) => Assert.Equal("2 late content", await terminal.RunAsync($"""
        mkdir -p store/bucket/daily; touch store/bucket/daily/foreign.tar
        {prepare}
        quorate backup {place} --every 1h > first &
        await test -s first
        quorate kv put saved late >&2
        curl -sf -X PUT $QUORATE_URL/api/v1/blobs/saved --oauth2-bearer $QUORATE_TOKEN -H content-type:text/plain -d content >&2
        quorate backup {place} --keep 1 >&2
        ls store/bucket/daily | wc -l
        quorate restore {place} --data dev/n1 >&2
        export QUORATE_URL=http://127.0.0.1:{FreePort.Next()}
        (timeout 60 quorate dev --data dev/n1 --urls $QUORATE_URL 2>&1 || true) | grep "is a node's data directory" >&2
        quorate dev --nodes 1 --urls $QUORATE_URL --Auth:Mode None --Archive:Enabled false >&2 &
        await quorate status
        quorate kv get saved
        curl -sf $QUORATE_URL/api/v1/blobs/saved
        kill $!; wait $!
        """));
}
