using Quorate.Logs.Connections;

namespace Quorate.Logs.Logs;

/// <summary>The drivers for etcd and Kafka. They are loaded by name, so that an application without a log backend ships neither client library.</summary>
public abstract class LogDrivers
{
    public const string Package = "Quorate.Engines";

    private static readonly Lazy<LogDrivers?> Found = new(() =>
        Type.GetType("Quorate.Engines.Logs.EngineDrivers, " + Package) is { } type ? (LogDrivers?)Activator.CreateInstance(type) : null);

    public static bool AreInstalled => Found.Value is not null;

    /// <exception cref="InvalidOperationException">The application does not reference <see cref="Package"/>.</exception>
    public static LogDrivers Installed => Found.Value ?? throw new InvalidOperationException($"To connect to etcd or Kafka, reference the package {Package}.");

    public abstract ILogEngine Open(ConnectionString address);

    /// <summary>Opens the Kafka topic in the address. The broker may create the topic.</summary>
    public abstract (ICommandLog Log, IDisposable Connection) OpenTopic(ConnectionString address);
}
