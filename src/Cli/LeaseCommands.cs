using System.Diagnostics;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Commands that run another while they hold something.</summary>
internal static class LeaseCommands
{
    private const string TokenVariable = "QUORATE_FENCING_TOKEN";

    /// <summary>For the answer, beyond the time that is waited: enough to pass over a gateway that cannot be reached.</summary>
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(8);

    private static readonly Argument<string> Name = Word("name", "The name of the lock or election. All contenders use the same name.");
    private static readonly Argument<string[]> Guarded = new("command")
    {
        Description = $"The command to run, after --. It receives the fencing token in {TokenVariable}, and its exit code is returned.",
        Arity = ArgumentArity.OneOrMore,
    };

    private static readonly Option<bool> Try = Flag<bool>("--try", "Do not wait: exit with 75 if another process holds it.");
    private static readonly Option<TimeSpan?> Wait = Duration(
        "--wait", "Maximum time to wait before exiting with 75. Default: no limit, provided that a gateway responds at the start.");
    private static readonly Option<TimeSpan?> Ttl = Duration("--ttl", "The lease TTL, 1s to 1d. The lease is renewed while this process runs. Default: 15s.");

    public static Command Lock()
    {
        var permits = Flag<int?>("--permits", "Number of commands that may run concurrently (a semaphore). Default: 1.");
        var atLeast = Duration("--at-least", "Keep the lock until this long after it was granted, up to 1d. This process still exits with the command.");
        const string Description = "Runs a command while holding a lock, and stops it before another process can acquire the lock.";
        return new Command("lock", Description) { Name, Guarded, Try, Wait, Ttl, permits, atLeast }.Runs(async call =>
        {
            var options = new LockOptions { Ttl = TtlOf(call.Get(Ttl)), Permits = call.Get(permits), AtLeast = call.Get(atLeast) ?? TimeSpan.Zero };
            if (options.AtLeast > TimeSpan.FromDays(1))
            {
                throw new ExitException(Exit.Usage, "--at-least must be at most 1d.");
            }

            using var supervisor = new Supervisor(call.Get(Guarded));
            await using var held = await WaitForAsync(call, LockOptions.LongestWait, (wait, cancel) => call.Client.Locks.TryAcquireAsync(call.Get(Name), options with { Wait = wait }, cancel));
            call.Exit = (Exit)await supervisor.GuardAsync(
                held, options.Ttl, new() { ["QUORATE_LOCK"] = held.Name, [TokenVariable] = held.Fence.Token }, call.Signals);
        });
    }

    public static Command Elect() => new Command("elect", "Runs a command while leading an election.") { Name, Guarded, Try, Wait, Ttl }.Runs(async call =>
    {
        var (client, name, ttl, sentAt) = (call.Client, call.Get(Name), TtlOf(call.Get(Ttl)), 0L);
        var stand = new CampaignRequest($"{Environment.MachineName}/{Environment.ProcessId}/{Guid.NewGuid():N}", TtlMs: (long)ttl.TotalMilliseconds);
        using var supervisor = new Supervisor(call.Get(Guarded));
        try
        {
            var won = await WaitForAsync(call, TimeSpan.FromSeconds(Math.Min(ttl.TotalSeconds / 3, 20)), async (wait, cancel) =>
            {
                sentAt = BootClock.Instance.GetTimestamp();
                return await client.CampaignAsync(name, stand with { WaitMs = (long)wait.TotalMilliseconds }, cancel) is { Elected: true } elected ? elected : null;
            });
            var token = won.FencingToken!.Value;
            await using var term = new RenewedLease(new(name, token), ttl, sentAt, async cancel => await client.RenewTermAsync(name, new(stand.Candidate, token), cancel) is not null)
            {
                Errors = client.ReporterFor($"Renewing the term of '{name}'"),
            };
            await term.StartAsync(call.Stop);
            call.Exit = (Exit)await supervisor.GuardAsync(term, ttl, new() { ["QUORATE_ELECTION"] = name, [TokenVariable] = token }, call.Signals);
        }
        finally
        {
            // Otherwise its time to live ends it.
            await Task.WhenAny(client.ResignAsync(name, new(stand.Candidate, null)), Task.Delay(TimeSpan.FromSeconds(5)));
        }
    });

    public static TimeSpan TtlOf(TimeSpan? given) =>
        given < TimeSpan.FromSeconds(1) || given > TimeSpan.FromDays(1) ? throw new ExitException(Exit.Usage, "--ttl must be from 1s to 1d.") : given ?? TimeSpan.FromSeconds(15);

    /// <summary>Asks for as long as the caller would wait, over any outage.</summary>
    private static async Task<T> WaitForAsync<T>(Call call, TimeSpan longest, Func<TimeSpan, CancellationToken, Task<T?>> ask)
    {
        if (!call.Verbatim.SequenceEqual(call.Get(Guarded)))
        {
            throw new ExitException(Exit.Usage, "Specify one name, then --, then the command.");
        }

        var (patience, waited) = (call.Get(Try) ? TimeSpan.Zero : call.Get(Wait) ?? TimeSpan.MaxValue, Stopwatch.StartNew());
        while (true)
        {
            var (wait, failure) = (TimeSpan.FromTicks(Math.Clamp((patience - waited.Elapsed).Ticks, 0, longest.Ticks)), (string?)null);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(call.Stop);
            limit.CancelAfter(wait + Slack);
            try
            {
                if (await ask(wait, limit.Token) is { } granted)
                {
                    return granted;
                }
            }
            catch (LockLostException) when (waited.Elapsed < patience)
            {
                // It was over before the answer came.
            }
            catch (Exception error) when (Outages.IsTransient(error) && !call.Stop.IsCancellationRequested)
            {
                failure = error is OperationCanceledException
                    ? "No gateway with a quorum is responding. Run 'quorate doctor' to find the cause."
                    : error.Message;
            }

            // A wrong address must not pile up the jobs of a crontab.
            if (waited.Elapsed >= patience || (failure is not null && call.Get(Wait) is null && waited.Elapsed < 2 * Slack))
            {
                throw new ExitException(failure is null ? Exit.Busy : Exit.Unavailable, failure ?? $"Another process holds '{call.Get(Name)}'.");
            }

            if (failure is not null)
            {
                Call.Complain($"Still waiting. {failure}");
                await Task.Delay(TimeSpan.FromSeconds(1), call.Stop);
            }
        }
    }
}
