namespace Quorate.Node.Diagnostics;

/// <summary>Decides which faults are logged: one that goes on when it is first seen, and again now and then as long as it lasts.</summary>
/// <param name="repeatAfter">Null: ten minutes.</param>
/// <remarks>Thread-safe.</remarks>
public sealed class FaultNews(TimeProvider? time = null, TimeSpan? repeatAfter = null)
{
    private readonly TimeSpan _repeatAfter = repeatAfter ?? TimeSpan.FromMinutes(10);

    /// <summary>Faults remembered; the oldest makes room.</summary>
    private const int MaxKept = 256;

    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly Dictionary<string, long> _told = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();

    /// <summary>Whether the fault is to be told now; it then counts as told.</summary>
    public bool IsNews(string fault)
    {
        lock (_gate)
        {
            if (_told.TryGetValue(fault, out var at) && _time.GetElapsedTime(at) < _repeatAfter)
            {
                return false;
            }

            if (_told.Count >= MaxKept)
            {
                _told.Remove(_told.MinBy(told => told.Value).Key);
            }

            _told[fault] = _time.GetTimestamp();
            return true;
        }
    }

    /// <summary>The fault is over: when it comes again it is news.</summary>
    public void Over(string fault)
    {
        lock (_gate)
        {
            _told.Remove(fault);
        }
    }
}
