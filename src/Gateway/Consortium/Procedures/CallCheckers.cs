using Quorate.Server.Primitives.Procedures;

namespace Quorate.Gateway.Consortium.Procedures;

/// <summary>Keeps a <see cref="CallChecker"/> running for each member in this process. It is registered only in Byzantine mode.</summary>
internal sealed class CallCheckers(IConsortium consortium, ProcedureRuntime runtime, ILogger<CallChecker> logger) : BackgroundService
{
    /// <summary>A member that is restarted by fault injection gets a new client. Its checker begins with the calls that are open by then.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var checkers = new List<CallChecker>();
        try
        {
            using var timer = new PeriodicTimer(Interval);
            do
            {
                var members = consortium.Cluster.Peek(state => state.Consortium.Roster.Members);
                var running = members.Select(member => consortium.ClusterOf(member.Name)).OfType<ClusterClient>().Append(consortium.Cluster).ToHashSet();
                foreach (var stopped in checkers.FindAll(checker => !running.Remove(checker.Cluster)))
                {
                    stopped.Dispose();
                    checkers.Remove(stopped);
                }

                checkers.AddRange(running.Select(cluster => new CallChecker(cluster, runtime, logger)));
            }
            while (await timer.WaitForNextTickAsync(stoppingToken));
        }
        finally
        {
            checkers.ForEach(checker => checker.Dispose());
        }
    }
}
