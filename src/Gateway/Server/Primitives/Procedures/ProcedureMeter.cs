using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>Counts the calls of each procedure through this gateway.</summary>
internal sealed class ProcedureMeter(ClusterClient cluster, TimeProvider time) : IInstruments
{
    private const int WindowSeconds = 60;

    private static readonly ProcedureCounts None = new(0, 0, 0);

    private readonly ConcurrentDictionary<string, Tally> _tallies = new();

    public void Add(string procedure, int retries, bool hasFailed)
    {
        var (tally, second) = (_tallies.GetOrAdd(procedure, static _ => new Tally()), Second());
        lock (tally)
        {
            ref var bucket = ref tally.Buckets[second % WindowSeconds];
            bucket = bucket.Second == second ? bucket : new() { Second = second };
            bucket.Add(retries, hasFailed);
            tally.Total.Add(retries, hasFailed);
        }
    }

    public (ProcedureCounts Total, ProcedureCounts LastMinute) CountsOf(string procedure)
    {
        if (!_tallies.TryGetValue(procedure, out var tally))
        {
            return (None, None);
        }

        var first = Second() - WindowSeconds + 1;
        lock (tally)
        {
            return (Sum([tally.Total]), Sum(Array.FindAll(tally.Buckets, bucket => bucket.Second >= first)));
        }

        static ProcedureCounts Sum(Bucket[] all) => new(all.Sum(each => each.Calls), all.Sum(each => each.Retries), all.Sum(each => each.Errors));
    }

    public void Remove(string procedure) => _tallies.TryRemove(procedure, out _);

    public void Register(GatedMeter meter)
    {
        Counter("quorate_procedure_calls_total", counts => counts.Calls, "Calls of a stored procedure through this gateway.");
        Counter("quorate_procedure_retries_total", counts => counts.Retries, "Runs of a stored procedure that were repeated after a conflict.");
        Counter("quorate_procedure_errors_total", counts => counts.Errors, "Calls of a stored procedure that failed.");

        void Counter(string name, Func<ProcedureCounts, long> value, string description) => meter.CreateObservableCounter(
            name,
            () => Existing().Select(procedure => new Measurement<long>(value(CountsOf(procedure).Total), KeyValuePair.Create("procedure", (object?)procedure))),
            description: description);
    }

    /// <summary>Also evicts the counts of procedures that were deleted through another gateway.</summary>
    private IEnumerable<string> Existing()
    {
        foreach (var (procedure, _) in _tallies)
        {
            if (cluster.Peek(state => state.Procedures.Get(procedure)) is null)
            {
                Remove(procedure);
            }
            else
            {
                yield return procedure;
            }
        }
    }

    private long Second() => time.GetUtcNow().ToUnixTimeSeconds();

    private struct Bucket
    {
        public long Second;
        public long Calls;
        public long Retries;
        public long Errors;

        public void Add(int retries, bool hasFailed) => (Calls, Retries, Errors) = (Calls + 1, Retries + retries, Errors + (hasFailed ? 1 : 0));
    }

    private sealed class Tally
    {
        public readonly Bucket[] Buckets = new Bucket[WindowSeconds];
        public Bucket Total;
    }
}
