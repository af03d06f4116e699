namespace Quorate.Client;

public sealed partial class QuorateClient
{
    public Task<Topology> GetClusterAsync(CancellationToken cancellation = default) =>
        GetAsync<Topology>(Routes.Cluster, cancellation);

    /// <summary>The terms that had a leader, newest first.</summary>
    public Task<Page<LeaderTerm>> GetLeadersAsync(int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        ListAsync<LeaderTerm>(Routes.Leaders, prefix: null, limit, cursor, cancellation);

    /// <summary>What the gateway runs with, and where each value comes from.</summary>
    public Task<SettingsView> GetSettingsAsync(CancellationToken cancellation = default) => GetAsync<SettingsView>(Routes.Settings, cancellation);

    public Task<IReadOnlyList<NodeBelief>> GetBeliefsAsync(CancellationToken cancellation = default) =>
        GetAsync<IReadOnlyList<NodeBelief>>(Routes.Beliefs, cancellation);

    /// <param name="target">Voter that should lead; null lets the leader choose the one furthest ahead.</param>
    public Task<TransferLeadershipResponse> TransferLeadershipAsync(string? target, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<TransferLeadershipResponse>(
            Request(HttpMethod.Post, Routes.Leadership, new TransferLeadershipRequest(target), reason), cancellation);

    /// <summary>Lets the voter that is furthest ahead, other than the leader, stand for election; answers when somebody has won.</summary>
    /// <exception cref="QuorateException"><c>no_quorum</c> when nobody could win.</exception>
    public Task<TransferLeadershipResponse> HoldElectionAsync(string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<TransferLeadershipResponse>(Request(HttpMethod.Post, Routes.Election, reason: reason), cancellation);

    /// <summary>Compares the state of all nodes at the same entry. May take seconds where the state is large.</summary>
    public Task<ConsistencyReport> CheckConsistencyAsync(CancellationToken cancellation = default) =>
        GetAsync<ConsistencyReport>(Routes.Consistency, cancellation);

    /// <summary>Stops, starts, isolates or heals a node of the gateway's own process.</summary>
    /// <param name="action">One of <see cref="FaultActions"/>.</param>
    /// <exception cref="QuorateException"><c>not_found</c> where fault injection is off.</exception>
    public Task<NodeFault> ActOnNodeAsync(string node, string action, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<NodeFault>(Request(HttpMethod.Post, Routes.NodeFault(node, action), reason: reason), cancellation);

    /// <summary>What needs somebody, the worst first, each with advice.</summary>
    public Task<ProblemsView> GetProblemsAsync(CancellationToken cancellation = default) => GetAsync<ProblemsView>(Routes.Problems, cancellation);

    /// <summary>Writes a consistent backup of the whole state and all blobs, as a tar archive.</summary>
    /// <exception cref="IOException">It broke off; what was written is of no use.</exception>
    public Task BackUpAsync(Stream target, CancellationToken cancellation = default) => DownloadBackupAsync(target, record: null, cancellation);

    /// <summary>As <see cref="BackUpAsync"/>, but the backup does not clear the <c>backup_old</c> alert until <see cref="ConfirmBackupAsync"/>.</summary>
    /// <exception cref="IOException">The download was interrupted, and the target is incomplete.</exception>
    public Task BackUpUnconfirmedAsync(Stream target, CancellationToken cancellation = default) => DownloadBackupAsync(target, "false", cancellation);

    /// <summary>Reports that a backup has been stored and verified, which clears the <c>backup_old</c> alert.</summary>
    public Task ConfirmBackupAsync(CancellationToken cancellation = default) => SendAsync(Request(HttpMethod.Post, Routes.BackupConfirmations), cancellation);

    private async Task DownloadBackupAsync(Stream target, string? record, CancellationToken cancellation)
    {
        using var request = Request(HttpMethod.Get, WithQuery(Routes.Backup, ("blobs", "true"), ("record", record)));
        using var response = await AnswerAsync(request, cancellation);
        var (source, buffer) = (await response.Content.ReadAsStreamAsync(cancellation), new byte[1 << 16]);
        try
        {
            while (await source.ReadAsync(buffer, cancellation).AsTask().WaitAsync(TimeSpan.FromMinutes(1), cancellation) is > 0 and var read)
            {
                await target.WriteAsync(buffer.AsMemory(0, read), cancellation);
            }
        }
        catch (TimeoutException)
        {
            throw new IOException("The gateway has sent no backup data for one minute.");
        }
    }

    /// <summary>Returns when a backup may be restored beside this cluster.</summary>
    /// <param name="backup">The SHA-256 of its file, in hexadecimal.</param>
    /// <exception cref="QuorateException">The caller may not, or somebody else has to agree first.</exception>
    public Task AskToRestoreAsync(string backup, RestoreRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync(Request(HttpMethod.Post, $"{Routes.Restores}/{Uri.EscapeDataString(backup)}", request, reason), cancellation);
}
