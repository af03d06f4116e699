namespace Quorate.Gateway.Operations.Notifications;

/// <summary>The receiver has rejected a notification, and would reject it again.</summary>
internal sealed class RejectedEventException(string message)
    : Exception($"{message} The event is not sent to this address again.");
