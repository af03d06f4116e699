using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.SignalR;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Live;

/// <summary>Follows the changes of a collection.</summary>
internal interface IDocumentChanges
{
    /// <param name="since">A position; null for all documents.</param>
    /// <exception cref="BadHttpRequestException">The collection does not exist, or the position cannot be continued.</exception>
    IAsyncEnumerable<DocumentChanges> FollowAsync(string collection, string? since, CancellationToken cancel);
}

public sealed partial class LiveHub
{
    /// <summary>Streams the changes of a collection since a position, then each new change, until the caller cancels.</summary>
    /// <exception cref="HubException">The message contains the code that the REST route returns.</exception>
    public IAsyncEnumerable<DocumentChanges> WatchDocumentChanges(string collection, string? since, CancellationToken cancel)
    {
        var (caller, rights, own) = Admit();
        if (!rights.Reads(AccessAreas.Documents, collection ?? ""))
        {
            var message = $"{ErrorCodes.Forbidden}: Your account has no permission to read this collection.";
            throw Refusal(caller!, ErrorCodes.Forbidden, collection ?? "", message);
        }

        var pages = own.GetRequiredService<IDocumentChanges>().FollowAsync(collection ?? "", since, cancel);
        return FollowAsync(WithErrorCodesAsync(pages, cancel), caller, gateway.GetRequiredService<AccessDirectory>());
    }

    private static async IAsyncEnumerable<T> WithErrorCodesAsync<T>(
        IAsyncEnumerable<T> items, [EnumeratorCancellation] CancellationToken cancel)
    {
        await using var each = items.GetAsyncEnumerator(cancel);
        while (await MoveNextAsync())
        {
            yield return each.Current;
        }

        async Task<bool> MoveNextAsync()
        {
            try
            {
                return await each.MoveNextAsync();
            }
            catch (BadHttpRequestException error)
            {
                var code = (error as RefusedRequestException)?.Problem.Kind.Code ?? ErrorCodes.InvalidArgument;
                throw new HubException($"{code}: {error.Message}");
            }
            catch (ClusterUnavailableException error)
            {
                throw new HubException(
                    $"{(error is OverloadedException ? ErrorCodes.Overloaded : ErrorCodes.NoQuorum)}: {error.Message}");
            }
        }
    }
}
