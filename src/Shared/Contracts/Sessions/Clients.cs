namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Clients = Api + "/clients";
}

/// <summary>A client, identified by the name that it uses as a lock owner, consumer, candidate, barrier party or session name.</summary>
/// <param name="Requests">Writes per second under this name over the last 10 seconds, as measured by this gateway.</param>
/// <param name="Bytes">Bytes per second that the client's writes add to the log.</param>
/// <param name="Holds">The number of locks and permits that the client holds, and elections that it leads.</param>
/// <param name="Waits">The number of the client's requests that wait for locks, messages, leadership or barriers.</param>
/// <param name="Messages">Messages that were delivered to the client and are not yet settled.</param>
public sealed record ClientView(string Name, double Requests = 0, double Bytes = 0, long Holds = 0, long Waits = 0, long Messages = 0) : RegionalItem;
