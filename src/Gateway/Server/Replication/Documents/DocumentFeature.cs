using Quorate.Core.StateMachine.Documents;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Replication.Documents;

internal static class DocumentFeature
{
    public static IServiceCollection AddDocuments(this IServiceCollection services) => services
        .AddSingleton<IDocumentReader, ClusterDocuments>()
        .AddRoutes(CollectionEndpoints.Map)
        .AddRoutes(DocumentEndpoints.Map)
        .AddResults(DocumentProblems.Of, OutcomeOf)
        .AddOperations<DocumentOperations>();

    private static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        DocumentResult.CollectionReady ready => new("collection_ready", new { ready.Created }),
        DocumentResult.CollectionDropped dropped => new("collection_dropped", new { dropped.Documents }),
        DocumentResult.Written written => new("document_written", new { written.Rev, written.Sequence, written.Created }),
        DocumentResult.Deleted deleted => new("document_deleted", new { deleted.Rev, deleted.Sequence }),
        _ => null,
    };
}
