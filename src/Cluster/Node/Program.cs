using Quorate.Node.Commands;
using Quorate.Node.Diagnostics;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

// Half of them are open before it serves anybody.
const int LeastFiles = 256;

ServerProgram.Begin();
using var traces = string.IsNullOrEmpty(Environment.GetEnvironmentVariable(NodeTraces.Endpoint)) ? null : NodeTraces.Export();
return (OpenFiles.Lack(LeastFiles) ?? IdleMemory.SettingError) is { } error
    ? NodeCommandLine.Complain(ExitCode.Configuration, error)
    : NodeCommandLine.Run(args);
