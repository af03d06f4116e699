using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Backups;

internal static class BackupFeature
{
    public static IServiceCollection AddBackups(this IServiceCollection services) => services.AddRoutes(routes =>
    {
        routes.MapQuery(Routes.Backup, Backup.GetBackup).WithName("backup").WithTags("Members").Needs(AccessAreas.Everything).WithMetadata(new ActsOnRead())
            .Produces<Stream>(StatusCodes.Status200OK, "application/octet-stream", "application/x-tar");
        routes.MapOperation(HttpMethods.Post, Routes.Restores + "/{backup}", Restore, ApiProblems.InvalidArgument).WithTags("Members").Needs(AccessAreas.Everything, AccessLevels.Manage, byName: false);
    });

    /// <summary>
    /// Asks whether a backup, named by its SHA-256, may be restored beside this cluster. The audit notes it, and it can be made to need a second person. <c>quorate restore</c> asks, and then does it.
    /// </summary>
    private static NoContent Restore(SegmentName backup, RestoreRequest request)
    {
        Names.Require("to", request.To);
        return TypedResults.NoContent();
    }
}
