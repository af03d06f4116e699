using System.Diagnostics;
using Microsoft.Extensions.Hosting;

namespace Quorate.Extensions;

/// <summary>
/// Configuration is built before the services, and has no access to them. The host announces itself through a diagnostic
/// listener, which is also how <c>WebApplicationFactory</c> obtains it.
/// </summary>
internal sealed class HostEvents(Action<IHost> built) : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private const string ListenerName = "Microsoft.Extensions.Hosting";
    private const string Built = "HostBuilt";

    /// <summary>Whether a test factory will change the services of the host that is being configured.</summary>
    public static bool IsIntercepted
    {
        get
        {
            using var listener = new DiagnosticListener(ListenerName);
            return listener.IsEnabled("HostBuilding");
        }
    }

    /// <summary>Calls the action for each host that this process builds, until the result is disposed.</summary>
    public static IDisposable OnBuilt(Action<IHost> built) => DiagnosticListener.AllListeners.Subscribe(new HostEvents(built));

    public void OnNext(DiagnosticListener value)
    {
        // The subscription ends with the listener, which lasts only while one host is built.
        if (value.Name == ListenerName)
        {
            value.Subscribe(this, name => name == Built);
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Key: Built, Value: IHost host })
        {
            built(host);
        }
    }

    public void OnCompleted()
    {
    }

    // A diagnostic listener never reports an error.
    void IObserver<DiagnosticListener>.OnError(Exception error)
    {
    }

    void IObserver<KeyValuePair<string, object?>>.OnError(Exception error)
    {
    }
}
