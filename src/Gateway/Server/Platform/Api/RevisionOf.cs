namespace Quorate.Gateway.Api;

/// <summary>Metadata of endpoints whose thing can become another while people think: the revision that an approval is for.</summary>
/// <param name="Read">Takes the name that the path has, and the body. What it answers is compared as JSON.</param>
/// <param name="Token">Of a lock with that name: the fencing token with which it has to be held still when the command is carried out.</param>
internal sealed record RevisionOf(Func<ClusterState, string, string, object?> Read, Func<ClusterState, string, long?>? Token = null);

/// <summary>Metadata of endpoints whose body has credentials: no approval can be for it, since that is stored and shown.</summary>
internal sealed class HasSecrets;
