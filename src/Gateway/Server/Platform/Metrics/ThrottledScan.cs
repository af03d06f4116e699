namespace Quorate.Server.Platform.Metrics;

/// <summary>Shares a scan of a table among rules, samplers and scrapes. Its result is reused for 50 times as long as it took, and at most 10 seconds.</summary>
internal sealed class ThrottledScan<T>(Func<T> scan, TimeProvider time)
    where T : class
{
    private const int Share = 50;

    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private T? _result;
    private long _endedAt;
    private TimeSpan _cost;

    public T Read()
    {
        lock (_gate)
        {
            var age = time.GetElapsedTime(_endedAt);
            if (_result is null || age >= _cost * Share || age >= MaxAge)
            {
                var began = time.GetTimestamp();
                (_result, _endedAt) = (scan(), time.GetTimestamp());
                _cost = time.GetElapsedTime(began, _endedAt);
            }

            return _result;
        }
    }
}
