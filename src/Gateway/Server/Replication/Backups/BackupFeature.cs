using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Replication.Blobs;

namespace Quorate.Server.Replication.Backups;

internal static class BackupFeature
{
    private const string InConsortium = "Restore its backup into a new genesis, with 'quorate genesis create --from-backup'.";

    public static IServiceCollection AddBackups(this IServiceCollection services) => services.AddRoutes(routes =>
    {
        routes.MapQuery(Routes.Backup, Backup.GetBackup, BlobProblems.ContentMissing).WithName("backup")
            .WithTags("Members").Needs(AccessAreas.Everything).WithMetadata(new ActsOnRead())
            .Produces<Stream>(StatusCodes.Status200OK, "application/octet-stream", "application/x-tar");
        routes.MapOperation(HttpMethods.Post, Routes.BackupConfirmations, Backup.ConfirmBackup, ApiProblems.InvalidArgument, ApiProblems.NoQuorum, Backup.Partial)
            .WithTag("Members", "Backups and restores. The operations that add and remove nodes are under Cluster.")
            .Needs(AccessAreas.Everything, AccessLevels.Read);
        routes.MapOperation(HttpMethods.Post, Routes.Restores + "/{backup}", Restore, ApiProblems.InvalidArgument).WithTags("Members")
            .Needs(AccessAreas.Everything, AccessLevels.Manage, byName: false).NeedsNodes(null, InConsortium)
            .WithMetadata(new ChangesNothing());
    });

    /// <summary>
    /// Authorizes restoring a backup, identified by its SHA-256, alongside this cluster. The request is audited and can be configured to require approval. It
    /// restores nothing itself: <c>quorate restore</c> calls it before restoring.
    /// </summary>
    private static NoContent Restore(SegmentName backup, RestoreRequest request)
    {
        Names.Require("to", request.To);
        return TypedResults.NoContent();
    }
}
