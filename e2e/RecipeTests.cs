namespace Quorate.EndToEnd;

/// <summary>The scripts of samples/recipes.</summary>
public sealed class RecipeTests(Terminal terminal) : IClassFixture<Terminal>
{
    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Cron_runsOncePerPeriod() => Assert.Equal("once 75 ran 3", await terminal.RunAsync("""
        AT_LEAST=10m cron.sh short echo once; cron.sh short echo twice
        code quorate lock cron/short --try -- true
        export PERIOD=first
        cron.sh job echo ran & cron.sh job echo ran; wait $!
        cron.sh job echo ran
        PERIOD=second code cron.sh job sh -c 'exit 3'
        """));

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Deployment_waitsForTheOneBefore() => Assert.Equal("first second", await terminal.RunAsync("""
        deploy.sh production sh -c 'touch begun; until [ -e go ]; do sleep 0.05; done; echo first' &
        await test -e begun
        deploy.sh production echo second &
        await sh -c 'curl $QUORATE_URL/api/v1/locks/deploy%2Fproduction --oauth2-bearer $QUORATE_TOKEN | grep -F "waiters\":[{"'
        touch go; wait
        """));

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Reboots_ofTwoOperators_areTwoAtATime() => Assert.Equal("2 3", await terminal.RunAsync("""
        mkdir down; printf '#!/bin/sh\ntouch down/$1; until [ -e go ]; do sleep 0.05; done' > reboot; chmod +x reboot
        rolling-reboot.sh 2 ./reboot a b & rolling-reboot.sh 2 ./reboot c &
        await sh -c '[ $(ls down | wc -l) -ge 2 ] && curl $QUORATE_URL/api/v1/locks/reboot --oauth2-bearer $QUORATE_TOKEN | grep -F "waiters\":[{"'
        ls down | wc -l; touch go; wait; ls down | wc -l
        """));

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Rollout_thatFailsItsCheck_isTakenBack_howeverLargeTheValue() => Assert.Equal("1 66 0 1 1 mended", await terminal.RunAsync("""
        (seq 20000; echo) > good
        echo bad | code rollout.sh config false
        code quorate kv get config
        code rollout.sh config true < good
        echo bad | code rollout.sh config false
        quorate kv get config | cmp - good
        echo bad | rollout.sh config sh -c 'quorate kv put config mended; false' >&2 || echo $?
        quorate kv get config
        """));

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Job_thatFailsTwice_waitsForItsRedrive() => Assert.EndsWith("made cat.png 1 mended broken.png", await terminal.RunAsync("jobs.sh"));

    [TerminalFact]
    public async Task Sale_ofTheLastPiece_isShippedOnce()
    {
        var client = terminal.Gateway.Client;
        await client.SetCounterAsync("stock", 1);
        await client.PutQueueAsync("shipping", new());

        Assert.Equal("0 0 22", await terminal.RunAsync("code sell.sh 1; code sell.sh 1; code sell.sh 2"));
        Assert.Single((await client.DequeueAsync("shipping", new(Max: 10))).Messages);
    }

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Reservations_ofTheLastPieces_neverOversell()
    {
        var client = terminal.Gateway.Client;
        await client.SetCounterAsync("stock/lamp", 3);
        await client.PutQueueAsync("reservations", new());

        Assert.Equal("1 1 1 0", await terminal.RunAsync("""
            reserve.sh install >&2
            reserve.sh a lamp 2; reserve.sh a lamp 2; code reserve.sh b lamp 2; reserve.sh c lamp 1
            """));
        Assert.Equal(2, (await client.DequeueAsync("reservations", new(Max: 10))).Messages.Count);
    }

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Build_isChargedWhatItUsed_andDoesNotStartWithoutCredit()
    {
        var client = terminal.Gateway.Client;
        await client.PutLedgerAccountAsync("ci/grants", issuer: true);
        await client.PutLedgerAccountAsync("ci/used");
        await client.PutLedgerAccountAsync("teams/web");
        await client.CreateTransferAsync(new("ci/grant-1", "ci/grants", "teams/web", 31));

        Assert.Equal("0 7 65", await terminal.RunAsync("""
            code build-minutes.sh teams/web true
            code build-minutes.sh teams/web sh -c 'exit 7'
            code build-minutes.sh teams/web true
            """));
        Assert.Equal(29, (await client.GetLedgerAccountAsync("teams/web")).Available);
    }

    [PostgresFact]
    [Trait("Category", "Slow")]
    public async Task Write_withAnEarlierToken_isRefused()
    {
        await using var postgres = new LocalPostgres();
        await postgres.StartAsync();
        var connection = new Npgsql.NpgsqlConnectionStringBuilder(postgres.Connection());

        Assert.Equal("0 3 2", await terminal.RunAsync($"""
            export PGHOST={connection.Host} PGPORT={connection.Port} PGUSER={connection.Username}
            psql -q -f '{Paths.Repository}src/Client/Quorate.Client.PostgreSql/fence.sql' -c 'create table prices as select 0 as cents'
            paused=$(quorate lock prices -- env | grep -E '^QUORATE_(LOCK|FENCING)')
            code quorate lock prices -- fenced-write.sh 'update prices set cents = 2'
            code env $paused fenced-write.sh 'update prices set cents = 1'
            psql -Atc 'select cents from prices'
            """));
    }
}
