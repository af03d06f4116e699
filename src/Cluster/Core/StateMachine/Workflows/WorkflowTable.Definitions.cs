namespace Quorate.Core.StateMachine.Workflows;

/// <summary>The current definition of each workflow, and the versions that it has replaced.</summary>
public sealed partial class WorkflowTable
{
    /// <summary>The replaced versions of one workflow that are retained.</summary>
    public const int KeptVersions = 20;

    private readonly CowTree<QueuePlace, Workflow> _replaced = new(QueuePlace.Order, workflow => workflow.Size);

    /// <param name="version">Null for the current one.</param>
    public Workflow? Get(string name, long? version)
    {
        var current = Get(name);
        if (version is null || version == current?.Version)
        {
            return current;
        }

        return _replaced.TryGet(new(name, version.Value), out var replaced) ? replaced : null;
    }

    /// <summary>The stored version for which a command adds no new one; null if it adds one.</summary>
    public Workflow? VersionLike(WorkflowDefine define)
    {
        var given = define.Workflow;
        var current = Get(given.Name);
        if (current is null || AreEqual(current, given))
        {
            return current;
        }

        if (define.MayRevert)
        {
            return null;
        }

        // A request that omits a time limit has received that of the current version, so equal steps are enough.
        var replaced = ReplacedOf(given.Name).ToList();
        return replaced.FindLast(each => AreEqual(each, given))
            ?? (HaveEqualSteps(current, given) ? null : replaced.FindLast(each => HaveEqualSteps(each, given)));
    }

    internal CommandResult Apply(WorkflowDefine define, string? member, in ApplyContext context)
    {
        if (!define.Workflow.IsValid)
        {
            return new WorkflowResult.Invalid("steps", $"A workflow has 1 to {Workflow.MaxSteps} steps, each behind those that it comes after.");
        }

        if (VersionLike(define) is { } known)
        {
            return new WorkflowResult.Defined(known.Version);
        }

        var current = Get(define.Workflow.Name);
        if (current is not null && context.Rules.KeepsWorkflowVersions)
        {
            _replaced.Set(new(current.Name, current.Version), current);
            _replaced.Remove(new(current.Name, current.Version - KeptVersions));
        }

        var defined = define.Workflow with { Version = (current?.Version ?? 0) + 1, Member = member };
        _workflows.Set(defined.Name, defined);
        context.Events.Add(new WorkflowChanged(defined.Name));
        return new WorkflowResult.Defined(defined.Version);
    }

    internal CommandResult Apply(WorkflowDelete delete, in ApplyContext context)
    {
        if (!_workflows.Remove(delete.Name))
        {
            return new WorkflowResult.NotFound();
        }

        foreach (var replaced in ReplacedOf(delete.Name).ToList())
        {
            _replaced.Remove(new(delete.Name, replaced.Version));
        }

        context.Events.Add(new WorkflowChanged(delete.Name));
        return new CommandResult.Done();
    }

    private static bool AreEqual(Workflow stored, Workflow given) =>
        CommandCodec.Body(new WorkflowDefine(stored with { Version = given.Version }))
            .SequenceEqual(CommandCodec.Body(new WorkflowDefine(given)));

    private static bool HaveEqualSteps(Workflow stored, Workflow given) =>
        AreEqual(stored with { TimeoutMs = given.TimeoutMs, KeepMs = given.KeepMs }, given);

    /// <summary>Oldest first.</summary>
    private IEnumerable<Workflow> ReplacedOf(string name) => Within(_replaced, name);
}
