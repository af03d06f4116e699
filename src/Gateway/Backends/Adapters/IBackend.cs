using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>A kind of system that can be attached.</summary>
internal interface IBackend
{
    /// <summary>The scheme of its connection strings.</summary>
    string Kind { get; }

    /// <summary>Creates the capabilities without waiting for the system.</summary>
    AttachedSystem Open(ConnectionString address, Budget budget);
}
