namespace Quorate.Gateway.Backends.Adapters;

/// <summary>The capabilities of one system. Each throws <see cref="SystemFailure"/> if the system does not respond or denies a request.</summary>
/// <param name="parts">
/// The capabilities and the connections that they share. They are disposed in this order. Null is skipped.
/// </param>
internal sealed class AttachedSystem(params object?[] parts) : IDisposable
{
    /// <returns>Null if this kind of system lacks the capability.</returns>
    public T? Find<T>()
        where T : class => parts.OfType<T>().FirstOrDefault();

    public List<T> FindAll<T>() => [.. parts.OfType<T>()];

    /// <summary>Returns a capability that the system is known to have.</summary>
    public T Get<T>() => parts.OfType<T>().First();

    public void Dispose() => parts.OfType<IDisposable>().ToList().ForEach(part => part.Dispose());
}
