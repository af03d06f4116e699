namespace Quorate.Gateway.Backends.Adapters;

/// <summary>
/// The time that <see cref="Budget"/> has added to the deadline of the current request. Each timeout within the request
/// adds it too. Otherwise that timeout would end the request first.
/// </summary>
internal static class DeadlineExtension
{
    private static readonly AsyncLocal<TimeSpan> Ambient = new();

    /// <summary>Applies to the asynchronous method that sets it, and to everything that this method calls.</summary>
    public static TimeSpan Current
    {
        get => Ambient.Value;
        set => Ambient.Value = value;
    }
}
