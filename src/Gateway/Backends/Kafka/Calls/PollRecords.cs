using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <summary>Reads the records after a position. A request that continues an earlier one gets the same reader, with its prefetched records.</summary>
internal sealed record PollRecords(FetchRequest Request) : KafkaCall<RecordBatch>
{
    public override Task<RecordBatch> RunAsync(KafkaSession session, CancellationToken cancel) => KafkaConnection.Blocking(() =>
    {
        var idle = session.Resource(() => new IdleReaders());
        var reader = idle.Take(Request) ?? new TopicReader(session.Kafka, Request.Topic, Request.LogId);
        try
        {
            var batch = reader.Read(Request);

            // A reader that timed out may be waiting for a broker that no longer leads.
            reader = reader.HasTimedOut ? reader : idle.Return(reader);
            return batch;
        }
        finally
        {
            reader?.Dispose();
        }
    });

    /// <summary>An idle reader still fetches from the brokers, so it is closed soon.</summary>
    private sealed class IdleReaders : IDisposable
    {
        private const int MaxIdle = 32;
        private const int MaxPerTopic = 4;
        private const int IdleMs = 10_000;

        private readonly List<(TopicReader Reader, long Since)> _idle = [];
        private readonly ITimer _timer;

        public IdleReaders()
        {
            var period = TimeSpan.FromMilliseconds(IdleMs);
            _timer = RealTime.Clock.CreateTimer(_ => Close(before: RealTime.Clock.GetTickCount() - IdleMs), null, period, period);
        }

        public TopicReader? Take(FetchRequest request)
        {
            lock (_idle)
            {
                var same = _idle.ConvertAll(each => each.Reader)
                    .FindAll(reader => reader.Topic == request.Topic && reader.LogId == request.LogId);
                var found = same.FindLast(reader => reader.IsAt(request.From)) ?? (same.Count >= MaxPerTopic ? same[0] : null);
                _idle.RemoveAll(each => each.Reader == found);
                return found;
            }
        }

        /// <returns>A reader that the caller must close, if there are too many.</returns>
        public TopicReader? Return(TopicReader reader)
        {
            lock (_idle)
            {
                _idle.Add((reader, RealTime.Clock.GetTickCount()));
                var evicted = _idle.Count > MaxIdle ? _idle[0].Reader : null;
                _idle.RemoveAll(each => each.Reader == evicted);
                return evicted;
            }
        }

        public void Dispose()
        {
            _timer.Dispose();
            Close(before: long.MaxValue);
        }

        private void Close(long before)
        {
            List<(TopicReader Reader, long Since)> expired;
            lock (_idle)
            {
                expired = _idle.FindAll(each => each.Since < before);
                _idle.RemoveRange(0, expired.Count);
            }

            expired.ForEach(each => each.Reader.Dispose());
        }
    }
}
