using System.Runtime.CompilerServices;

// Compiled applications look for these types of Quorate.Logs in this assembly.
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Connections.ConnectionString))]
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Links.IBlockEngine))]
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Links.LogLink))]
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Links.LogLinkOptions))]
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Logs.ICommandLog))]
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Logs.ILogEngine))]
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Logs.LogCopy))]
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Logs.LogHealth))]
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Logs.LogRecord))]
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Logs.MemoryEngine))]
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Logs.PositionLostException))]
[assembly: TypeForwardedTo(typeof(Quorate.Engines.Regions.RegionTopic))]
