namespace Quorate.Gateway.Backends.Adapters;

/// <summary>
/// Extra time for the first request of each kind to one system. Such a request also loads and compiles client code,
/// and often connects and authenticates. On a busy machine, that alone can exceed the usual deadline.
/// </summary>
/// <remarks>
/// All kinds share the allowance. Servers that never respond therefore delay the first poll by at most
/// <see cref="Total"/>. An error, such as a refused connection or a wrong password, ends a request immediately.
/// </remarks>
internal sealed class ColdStartAllowance
{
    /// <summary>With the usual deadline, this stays below the 10 s for which clients wait for a response.</summary>
    public static readonly TimeSpan Total = TimeSpan.FromSeconds(6);

    private readonly Lock _gate = new();
    private readonly HashSet<string> _completedKinds = [];
    private TimeSpan _left = Total;

    /// <param name="what">The name of the request. Its first word is the kind.</param>
    public TimeSpan For(string what)
    {
        lock (_gate)
        {
            if (_completedKinds.Contains(KindOf(what)))
            {
                return TimeSpan.Zero;
            }

            return _left;
        }
    }

    /// <summary>Records the end of a request, whatever its outcome.</summary>
    /// <param name="overrun">The time that the request took beyond its usual deadline. It can be negative.</param>
    public void Charge(string what, TimeSpan overrun)
    {
        lock (_gate)
        {
            var isFirst = _completedKinds.Add(KindOf(what));
            if (isFirst && overrun > TimeSpan.Zero)
            {
                _left -= TimeSpan.FromTicks(Math.Min(overrun.Ticks, _left.Ticks));
            }
        }
    }

    private static string KindOf(string what) => what.Split(' ', 2)[0];
}
