using Quorate.Node.Commands;
using Quorate.Node.Diagnostics;
using Quorate.Node.Transport;

// Half of them are open before it serves anybody.
const int LeastFiles = 256;

using var traces = string.IsNullOrEmpty(Environment.GetEnvironmentVariable(NodeTraces.Endpoint)) ? null : NodeTraces.Export();
return OpenFiles.Lack(LeastFiles) is { } lack ? NodeCommandLine.Complain(ExitCode.Configuration, lack) : NodeCommandLine.Run(args);
