namespace Quorate.Dashboard;

/// <summary>Where the console finds the gateway. It knows the gateway only through its public API.</summary>
public sealed class DashboardOptions
{
    /// <summary>The gateway's base address; asked for at each use, as a host that serves both knows its address only after it started.</summary>
    public Func<Uri> GatewayUrl { get; set; } = () =>
        throw new InvalidOperationException($"{nameof(DashboardOptions)}.{nameof(GatewayUrl)} is not set.");

    /// <summary>Bearer token for REST and the live feed, of the operator whose circuit this is; null sends none.</summary>
    public Func<IServiceProvider, string?> AccessToken { get; set; } = _ => null;

    /// <summary>Whom people can sign in with beside the cluster; null: nobody.</summary>
    public string? Provider { get; set; }

    /// <summary>The directory on the gateway's machine that has an administrator's token, in <c>admin-token</c> and for <c>curl -K</c> in <c>curlrc</c>; null: nobody signs in.</summary>
    public string? TokenDirectory { get; set; }

    /// <summary>Whether the console offers to set a password or to sign in with one. Byzantine mode stores no passwords.</summary>
    public bool HasPasswords { get; set; } = true;

    /// <summary>Whether the gateway runs the demo, whose faults are staged.</summary>
    public bool IsDemo { get; set; }

    /// <summary>Whether the gateway runs the demo without its job queues, because <c>redis-server</c> is not installed.</summary>
    public bool DemoLacksRedis { get; set; }

    /// <summary>Ids of the regions, the gateway's own first; none when there is only one.</summary>
    public IReadOnlyList<string> Regions { get; set; } = [];

    /// <summary>The largest request body that the gateway takes, in bytes: what can be stored can be typed.</summary>
    public int MaxPayloadBytes { get; set; } = 1 << 20;

    /// <summary>
    /// The largest text of a field, as an event has it: in JSON, where a byte may become six, and twice, as the event's value and as the field's.
    /// </summary>
    internal long MaxTypedBytes => 12L * MaxPayloadBytes;

    /// <summary>The largest message that a browser sends: a field's text, and what else an event says.</summary>
    internal long MaxMessageBytes => MaxTypedBytes + (64 << 10);

    /// <summary>The address that the shown curl commands use; null takes the one the browser came by.</summary>
    public Func<Uri?> PublicUrl { get; set; } = () => null;
}
