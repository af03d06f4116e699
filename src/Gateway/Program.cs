using Quorate.Gateway;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;
using Quorate.Server;
using Quorate.Server.Platform.Hosting;

// Some 350 are open before it serves anybody; ConnectionLimit then counts them.
const int LeastFiles = 512;

if (args is [KafkaWorker.Verb])
{
    return KafkaWorker.RunAsChild();
}

ServerProgram.Begin();
if (OpenFiles.Lack(LeastFiles) is { } lack)
{
    Console.Error.WriteLine(lack);
    return GatewayProcess.ConfigurationError;
}

return FollowerProcess.IsAsked(args)
    ? await FollowerProcess.RunAsync(args)
    : await GatewayProcess.RunAsync(args, arguments => GatewayApplication.CreateBuilder(arguments).BuildGateway());
