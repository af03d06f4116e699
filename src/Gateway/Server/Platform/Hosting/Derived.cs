namespace Quorate.Server.Platform.Hosting;

/// <summary>Remembers what was computed from an immutable source, until the source is another instance.</summary>
internal sealed class Derived<TSource, TResult>(Func<TSource, TResult> derive)
    where TSource : class
{
    private volatile Known? _last;

    public TResult Of(TSource source)
    {
        var last = _last;
        if (last is null || !ReferenceEquals(last.Source, source))
        {
            last = new(source, derive(source));
            _last = last;
        }

        return last.Result;
    }

    private sealed record Known(TSource Source, TResult Result);
}
