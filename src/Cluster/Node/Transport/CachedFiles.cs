namespace Quorate.Node.Transport;

/// <summary>
/// Small files that belong together, read again while the process runs. What is half exchanged, or cannot be read any more, counts as unchanged: the last whole set stays in use, and
/// <see cref="Problem"/> says so.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class CachedFiles<T>
    where T : class
{
    /// <summary>How often the files are looked at, at most.</summary>
    private const long LookMs = 500;

    private readonly IReadOnlyList<string> _paths;
    private readonly Func<string[], T> _parse;
    private readonly Lock _gate = new();
    private string[] _texts;
    private T _current;
    private string? _problem;
    private long _lookedAt = Environment.TickCount64;

    /// <param name="parse">Makes something of their texts; throws when they do not go together.</param>
    /// <exception cref="IOException">A file cannot be read; whatever <paramref name="parse"/> throws is thrown too.</exception>
    /// <exception cref="UnauthorizedAccessException">Likewise.</exception>
    public CachedFiles(IReadOnlyList<string> paths, Func<string[], T> parse)
    {
        (_paths, _parse) = (paths, parse);
        _texts = Read();
        _current = parse(_texts);
    }

    /// <summary>Why the files are not what is in use; null when they are.</summary>
    public string? Problem => Refresh().Problem;

    public T Current => Refresh().Current;

    private (T Current, string? Problem) Refresh()
    {
        lock (_gate)
        {
            if (Environment.TickCount64 - _lookedAt >= LookMs)
            {
                Look();
                _lookedAt = Environment.TickCount64;
            }

            return (_current, _problem);
        }
    }

    private void Look()
    {
        try
        {
            var texts = Read();
            if (!texts.SequenceEqual(_texts))
            {
                (_current, _texts) = (_parse(texts), texts);
            }

            _problem = null;
        }
        catch (Exception e)
        {
            // Whatever somebody puts there, it must not end the thread that happens to look.
            _problem = $"{string.Join(", ", _paths)}: {e.Message.TrimEnd('.')}.";
        }
    }

    private string[] Read() => [.. _paths.Select(File.ReadAllText)];
}
