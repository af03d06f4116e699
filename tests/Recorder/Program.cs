// Polls systems with the gateway's backends, and stores the observations. See tests/Scenarios/README.md.
// Each line of the input is "start NAME CONNECTION_STRING" or "stop NAME".
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Contracts;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Backends.Redis;
using Quorate.Gateway.Backends.Systems;
using Quorate.Recorder;

if (args is not [var folder])
{
    Console.Error.WriteLine("Usage: Quorate.Recorder FOLDER");
    return 2;
}

// Without a command, the Kafka client runs in this process. Only actions need the stamps of previews.
using var kafka = new KafkaSupervisor(() => null, TimeProvider.System, NullLogger<KafkaSupervisor>.Instance);
IBackend[] backends = [new RedisBackend(stamps: null!), new KafkaBackend(kafka)];
Dictionary<string, CancellationTokenSource> stops = [];
List<Task> recordings = [];
while (await Console.In.ReadLineAsync() is { } line)
{
    switch (line.Split(' ', 3))
    {
        case ["start", var name, var connection]:
            var stop = new CancellationTokenSource();
            stops[name] = stop;
            recordings.Add(Task.Run(() => RecordAsync(name, connection, stop.Token)));
            break;
        case ["stop", var name]:
            await stops[name].CancelAsync();
            break;
        default:
            Console.Error.WriteLine($"The line '{line}' is neither a start nor a stop.");
            return 2;
    }
}

await Task.WhenAll(stops.Values.Select(stop => stop.CancelAsync()));
await Task.WhenAll(recordings);
return 0;

// It polls as often as a viewed gateway. A replay selects the polls of an unviewed one from those.
async Task RecordAsync(string name, string connection, CancellationToken stop)
{
    var (address, backend) = SystemWatch.Parse(connection, backends);
    var budget = new Budget(TimeProvider.System, stop);
    using var system = backend.Open(address, budget);
    List<RecordedPoll> polls = [];
    PollRequests.BeginPoll();
    while (!stop.IsCancellationRequested)
    {
        var reading = new Reading(DateTimeOffset.UtcNow) { MayWatch = true };
        SystemGap? failure = null;
        try
        {
            await system.Get<ISystemMonitor>().ReadAsync(reading);
        }
        catch (SystemFailure failed)
        {
            failure = failed.Gap;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            break;
        }

        budget.Polls.EndPoll(reading);
        polls.Add(RecordedPoll.Of(reading, failure));
        var hasJobs = reading.Queues.Exists(queue => queue.Counts.Jobs is not null);
        var pause = PollPause.Of(isWatched: true, busy: default, failures: 0, hasJobs);
        await Task.Delay(pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    RecordedPoll.Write(Path.Combine(folder, name + RecordedPoll.Extension), polls);
}
