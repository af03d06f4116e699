namespace Quorate.Gateway.Health;

/// <summary>The health problems of workflows.</summary>
internal static partial class HealthRules
{
    private static IEnumerable<Finding> UnattendedTasks(HealthFacts facts) =>
        from queue in facts.TaskQueues
        where queue.UnattendedSince is not null
        select new Finding(
            queue.Name, $"No worker takes tasks from '{queue.Name}', which has {Many(queue.Backlog, "ready task")}.", queue.Backlog,
            Since: queue.UnattendedSince);

    private static IEnumerable<Finding> FailingWorkflows(HealthFacts facts) =>
        from runs in facts.Applications.Failed
        select new Finding(runs.Workflow, $"Workflow '{runs.Workflow}' has {Many(runs.Count, "failed run")}.", runs.Count);
}
