using System.Reflection;
using System.Runtime.InteropServices;
using Quorate.Node.Clients;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Commands;

/// <summary>Runs a node until it is told to stop or fails.</summary>
internal static class RunCommand
{
    /// <summary>How long a leader that stops may take to hand leadership over.</summary>
    private static readonly TimeSpan HandOverLimit = TimeSpan.FromSeconds(3);

    /// <summary>How long the former leader then waits for its successor to win.</summary>
    private static readonly TimeSpan ElectionTime = TimeSpan.FromMilliseconds(500);

    /// <summary>Closing a connection can discard a report that has not been sent yet.</summary>
    private static readonly TimeSpan AnnouncementTime = TimeSpan.FromMilliseconds(100);

    public static int Run(RunSettings settings)
    {
        // The first line tells how the node ends: null when it was asked to, else why it failed.
        var end = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var loggers = LoggerFactory.Create(logging => logging
            .SetMinimumLevel(settings.LogLevel)
            .AddSimpleConsole(console =>
            {
                console.SingleLine = true;
                console.UseUtcTimestamp = true;
                console.TimestampFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z' ";
            }));
        using var node = new QuorateNode(settings.Node, new PlainLogger(loggers.CreateLogger("quorate")));
        node.ClientConnected = new NodeClientListener(node).Serve;
        node.SetPeers(settings.Peers);
        node.Failed += failure => end.TrySetResult(failure);
        Warmup.Run();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var probes = settings.Probes is { } address ? Probes.Serve(address, node) : null;
        node.Start();
        Introduce(settings, node);
        using var idleMemory = new IdleMemory(idleBytesPerSecond: 1 << 20, maxPause: TimeSpan.FromMilliseconds(settings.Node.ElectionTimeoutMinMs / 2));

        if (end.Task.GetAwaiter().GetResult() is { } reason)
        {
            return NodeCommandLine.Complain(ExitCode.Fault, $"node {node.Id} has stopped: {reason}");
        }

        node.SnapshotBeforeStopAsync().GetAwaiter().GetResult();
        HandLeadershipOver(node);
        node.Host?.AnnounceShutdown();
        Thread.Sleep(AnnouncementTime);
        return ExitCode.Fine;

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            end.TrySetResult(null);
        }
    }

    private static void Introduce(RunSettings settings, QuorateNode node)
    {
        var version = typeof(RunCommand).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0];
        Console.WriteLine($"quorate-node {version}");
        Console.WriteLine($"  node    {node.Id} in region {node.Region}");
        Console.WriteLine($"  listens {node.Address}");
        Console.WriteLine($"  data    {Path.GetFullPath(settings.Node.DataDirectory)}");
        Console.WriteLine($"  peers   {string.Join(", ", settings.Peers.OrderBy(peer => peer.Key).Select(peer => $"{peer.Key}={Addresses.Show(peer.Value)}"))}");
    }

    // A planned stop needs no election timeout: the best follower stands at once.
    private static void HandLeadershipOver(QuorateNode node)
    {
        if (node.Host is not { } host)
        {
            return;
        }

        var retiring = host.AskAsync(raft =>
        {
            raft.Retire();
            return raft.Role is RaftRole.Leader or RaftRole.Candidate && raft.Membership.Voters.Count > 1;
        });
        if (!retiring.Wait(HandOverLimit) || !retiring.Result)
        {
            return;
        }

        // The successor can need this node's vote. Without a quorum, no successor appears.
        SpinWait.SpinUntil(() => host.Status.Role == RaftRole.Follower, HandOverLimit);
        SpinWait.SpinUntil(() => !host.Status.Leader.IsNone, ElectionTime);
    }
}
