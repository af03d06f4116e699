using Microsoft.Extensions.Options;
using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>What the calls of one region share. The first request that runs a script creates it, and Jint is not loaded before.</summary>
internal sealed class ProcedureRuntime(ClusterClient cluster, IOptions<GatewayOptions> options, ICommitStrategy commits) : IDisposable
{
    public ClusterClient Cluster => cluster;

    public ICommitStrategy Commits => commits;

    public CommitPipeline Pipeline { get; } = new(cluster, trustsClaims: commits.HonorsClaims);

    public ScriptLane Quick { get; } = new(ScriptLimits.Quick, maxWaiting: 8192);

    /// <summary>Compiles new versions, and runs the calls that exceed the quick limits.</summary>
    public ScriptLane Heavy { get; } = new(ScriptLimits.Full, maxWaiting: 256);

    /// <summary>A call may write as much as one request.</summary>
    public int MaxWrittenBytes => options.Value.MaxPayloadBytes;

    /// <summary>Makes the version that ran the resource of a call's audit entry.</summary>
    public static AuditContext AuditOf(AuditContext call, Procedure procedure) => call with
    {
        Resource = AuditContexts.ResourceOf(string.Create(CultureInfo.InvariantCulture, $"{Routes.Procedure(procedure.Name)}/versions/{procedure.Version}")),
    };

    /// <summary>Takes its turns under the empty name, which no procedure has.</summary>
    /// <exception cref="RefusedRequestException">The source is not a valid procedure.</exception>
    public Task ValidateAsync(string source, CancellationToken cancel) => Heavy.RunAsync("", _ => ScriptCompiler.Compile(source), cancel);

    public void Dispose()
    {
        Quick.Dispose();
        Heavy.Dispose();
        Pipeline.Dispose();
    }
}
