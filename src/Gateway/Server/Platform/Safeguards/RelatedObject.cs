using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Safeguards;

/// <summary>A topic or queue that an action changes although the request does not name it.</summary>
/// <param name="Relation">The beginning of a sentence that explains the change without naming the object.</param>
internal sealed record RelatedObject(string Name, string Relation)
{
    public static RelatedObject ParentOf(string job, string queue) => new(queue, $"The job {job} has a parent in a queue");

    public static RelatedObject ChildOf(string job, string queue) => new(queue, $"The job {job} has a child in a queue");

    public static RelatedObject QueueOf(string worker, string queue) =>
        new(queue, $"The worker '{worker}' also serves a queue");

    public static RelatedObject TopicOf(string group, string topic) => new(topic, $"The group '{group}' has offsets in a topic");

    /// <exception cref="RefusedRequestException">
    /// The caller lacks the level. The error names only an object that it may read.
    /// </exception>
    public void Require(Rights rights, string level, string system)
    {
        if (rights.AllowsIn(level, system, Name))
        {
            return;
        }

        var place = rights.ReadsIn(system, Name) ? $"that you may not change, '{system}/{Name}'" : "outside your grants";
        var detail = $"{Relation} {place}. The action also changes that object, so it requires permission to manage it in systems.";
        var problem = new ProblemResult(AccessProblems.NotAllowed, detail);
        throw new RefusedRequestException(problem.With("area", AccessAreas.Systems).With("level", AccessLevels.Manage));
    }
}
