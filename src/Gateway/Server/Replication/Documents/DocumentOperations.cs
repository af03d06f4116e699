using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Replication.Documents;

/// <summary>What transactions and batches do with documents.</summary>
internal sealed class DocumentOperations : IOperations
{
    public IReadOnlyList<ProblemKind> Problems =>
        [DocumentProblems.CollectionNotFound, DocumentProblems.RevConflict, DocumentProblems.ConflictOpen];

    public Command? ToCommand(OperationBody operation)
    {
        if (operation.Op is not (OperationNames.Put or OperationNames.Delete) || !operation.Has("collection"))
        {
            return null;
        }

        if (operation.Has("ifRevision"))
        {
            throw operation.Invalid("ifRevision", "applies only to a key or a counter. For a document, use 'rev'.");
        }

        var (collection, key, rev) = (operation.Name("collection"), operation.DocumentKey(), operation.Text("rev"));
        if (DocumentRequests.IsSystem(collection))
        {
            throw new InvalidArgumentException(operation.Field("collection"), DocumentRequests.ReadOnly(collection).Detail);
        }

        Names.RequireText(operation.Field("rev"), rev ?? "", Revisions.MaxLength);
        return operation.Op == OperationNames.Put
            ? new DocumentPut(collection, key, rev, operation.Region, operation.RequireJson("value"))
            : new DocumentDelete(collection, key, rev, operation.Region);
    }

    public bool IsAbout(TransactionCompare compare) => compare.Collection is not null;

    public Condition ToCondition(ConditionBody condition)
    {
        var compare = condition.Compare;
        var (collection, key) = (condition.Name("collection", compare.Collection), condition.DocumentKey());
        var equal = condition.Relation switch
        {
            Relation.Equal => true,
            Relation.NotEqual => false,
            _ => throw condition.Invalid("op", "must be = or != for a document."),
        };
        return compare switch
        {
            { Rev: { Length: > 0 } rev, Exists: null } => new DocumentCondition(collection, key, rev, equal),
            { Rev: null, Exists: { } exists, Op: null } => new DocumentCondition(collection, key, DocumentTable.Absent, Equal: !exists),
            _ => throw condition.Invalid("must compare either rev or exists."),
        };
    }

    public OperationResult? ViewOf(OperationResult about, CommandResult result, LeaseCalendar calendar) => result switch
    {
        DocumentResult.Written written => about.Written(written.Created) with { Rev = written.Rev, Sequence = written.Sequence },
        DocumentResult.Deleted deleted => about.Deleted(existed: true) with { Rev = deleted.Rev, Sequence = deleted.Sequence },
        DocumentResult.NotFound when about is TransactionResult => about.Deleted(existed: false),
        _ => null,
    };
}
