using System.Globalization;
using System.Runtime.InteropServices;
using Quorate.Bench;
using Quorate.Bench.Peers;
using Quorate.Bench.Peers.RaftLibrary;
using Quorate.Bench.Push;
using Quorate.Bench.Report;

const int Fault = 1;
const int ConfigurationError = 2;

if (args.Contains("--help"))
{
    Console.WriteLine(BenchOptions.Help);
    return 0;
}

using var stop = new CancellationTokenSource();
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);

if (args is [LibraryNode.Verb, ..])
{
    await LibraryNode.RunAsync(args, stop.Token);
    return 0;
}

if (args is [RedisProxy.Verb, var url, var redis])
{
    await RedisProxy.RunAsync(url, redis, stop.Token);
    return 0;
}

if (args is [BareHub.Verb, var hubUrl])
{
    await BareHub.RunAsync(hubUrl, stop.Token);
    return 0;
}

BenchOptions options;
try
{
    options = BenchOptions.Parse(args, Repository.Root);
}
catch (BenchException error)
{
    Console.Error.WriteLine(error.Message);
    return ConfigurationError;
}

try
{
    var report = await new BenchRun(options, Repository.Root, each => Save(each)).RunAsync(stop.Token);
    var path = Save(report);
    Console.WriteLine(await File.ReadAllTextAsync(path));
    Console.WriteLine($"Written to {path}");
    return report.Valid ? 0 : Fault;
}
catch (Exception error) when (error is BenchException or OperationCanceledException)
{
    Console.Error.WriteLine(error is BenchException ? error.Message : "Stopped; everything that was started has been ended.");
    return Fault;
}

string Save(BenchReport report)
{
    Directory.CreateDirectory(options.OutputDirectory);
    var name = report.At.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
    var path = Path.Combine(options.OutputDirectory, $"{name}.md");
    File.WriteAllText(path, MarkdownReport.Write(report, $"{name}.svg"));
    File.WriteAllText(Path.ChangeExtension(path, ".svg"), SvgChart.Draw(report));
    return path;
}

void Stop(PosixSignalContext signal)
{
    signal.Cancel = true;
    stop.Cancel();
}
