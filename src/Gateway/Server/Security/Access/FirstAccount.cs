using System.Text;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Formats;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Permissions;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;

namespace Quorate.Gateway.Access;

/// <summary>
/// Whoever may read the gateway's data directory may do everything: the file <c>admin-token</c> there has a token of the account <c>admin</c>, and <c>curlrc</c> has it for <c>curl -K</c>.
/// It is made whenever the gateway finds none that is valid.
/// </summary>
/// <remarks>
/// An upgraded cluster cannot store accounts before log format 3. Until the upgrade is finalized the token is <em>pending</em>: this gateway accepts it
/// locally and keeps a copy in <c>admin-token.pending</c>, which distinguishes it from a revoked token after a restart. Then the cluster stores it.
/// </remarks>
internal sealed partial class FirstAccount(AccessDirectory directory, ClusterClient cluster, IConfiguration configuration, OwnToken own, ILogger<FirstAccount> logger) : BackgroundService
{
    public const string Name = UnownedReplies.Administrator;
    public const string Role = AccessRoles.Admin;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private static readonly AccessPut Account = new(AccessKind.Account, Name, [Role], null);

    private readonly string _file = Path.Combine(GatewayConfiguration.DataDirectory(configuration), "admin-token");
    private readonly Pulse _changed = new();
    private readonly TokenLease _lease = new(cluster, GatewaySettings.AdminTokenTtl.Find(configuration));

    private string PendingFile => _file + ".pending";

    private string Purpose => $"{_file} on {Environment.MachineName}";

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        own.IsRequired = true;
        directory.Changed += _changed.Beat;
        return base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        directory.Changed -= _changed.Beat;
        await base.StopAsync(cancellationToken);
        await _lease.RevokeAsync(own.Written, Recorded("revokeToken"));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var (next, wait) = (_changed.Next, Pause);
            try
            {
                own.Written = await ReadAsync(_file, stoppingToken);
                var pending = await AwaitFormatAsync(stoppingToken);
                if (await FindAsync(own.Written, pending, stoppingToken) is { } token)
                {
                    own.Value = token;
                    wait = await _lease.RenewAsync(token, stoppingToken);
                }
            }
            catch (Exception error) when (error is NoQuorumException or OverloadedException or DiskFullException or OperationCanceledException)
            {
                // Until the next try.
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                NotWritten(logger, _file, error.Message);
                return;
            }

            await next.WaitAsync(wait, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task<string?> ReadAsync(string file, CancellationToken cancel) =>
        File.Exists(file) ? (await File.ReadAllTextAsync(file, cancel)).Trim() : null;

    /// <summary>Accepts a pending token for as long as the log format stays too old for accounts.</summary>
    /// <returns>The command that stores the pending token; null if there is none.</returns>
    private async Task<AccessPut?> AwaitFormatAsync(CancellationToken cancel)
    {
        var pending = own.Written is { } written && written == await ReadAsync(PendingFile, cancel) ? AccessDirectory.CommandFor(written, Name, Purpose) : null;
        if (pending is not null)
        {
            // Before any read of the cluster, so that the token also works without a quorum.
            directory.AcceptLocally(Account, pending);
        }

        if (cluster.Peek(state => state.Formats.Refuse(Account)) is null || !await cluster.ReadAsync(AwaitsOperator, cancel))
        {
            return pending;
        }

        if (pending is null)
        {
            (var token, pending) = directory.Issue(Name, Purpose, null);
            Write(token, isPending: true);
            directory.AcceptLocally(Account, pending);
        }

        own.Value = own.Written;
        LocalOnly(logger, cluster.Peek(state => state.Formats.Version), _file, FormatTable.Newest);
        while (cluster.Peek(state => state.Formats.Refuse(Account)) is not null)
        {
            await Task.Delay(Pause, cancel);
        }

        return pending;
    }

    /// <summary>
    /// Whether accounts need a format that only the operator can allow. A new cluster is in format 1 too, but only at the start of its first term.
    /// </summary>
    private bool AwaitsOperator(ClusterState state) =>
        state.Formats.Refuse(Account) is { } refusal && (refusal.Version > 1 || state.Terms.Count > 1)
        && GatewaySettings.Format.Find(configuration).GetValueOrDefault() < refusal.Since;

    private void Write(string token, bool isPending)
    {
        var (folder, line) = (Path.GetDirectoryName(_file)!, Encoding.ASCII.GetBytes(token + "\n"));
        DurableFile.CreateDirectory(folder);
        if (isPending)
        {
            DurableFile.Replace(PendingFile, line);
        }

        DurableFile.Replace(_file, line);
        DurableFile.Replace(Path.Combine(folder, "curlrc"), Encoding.ASCII.GetBytes($"header = \"Authorization: Bearer {token}\"\n"));
        own.Written = token;
    }

    /// <param name="written">What the file has.</param>
    /// <param name="pending">Stores <paramref name="written"/>, if that is pending.</param>
    /// <returns>Null while the cluster does not know accounts yet, as in an upgrade.</returns>
    private async Task<string?> FindAsync(string? written, AccessPut? pending, CancellationToken cancel)
    {
        if (IsGood())
        {
            return written;
        }

        // This gateway's copy may be behind.
        var known = await cluster.ReadAsync(state => state.Access.Get(AccessKind.Account, Name) is { } account && account.Values.Contains(Role), cancel);
        if (IsGood())
        {
            return written;
        }

        if (!known)
        {
            // Then the token may be good again.
            return await cluster.ExecuteAsync(Account, Recorded("putAccount"), cancel) is AccessResult.Written
                ? await FindAsync(written, pending, cancel)
                : null;
        }

        // Those of earlier starts, whose data directory was not kept. Only a start ends them: another gateway may have the same name, and makes one anew.
        var former = own.Value is null ? cluster.Peek(state => state.Access.OwnedBy(Name, AccessKind.Token).Where(each => each.Values[2] == Purpose).Select(each => each.Name).ToList()) : [];
        var (token, command) = pending is null ? directory.Issue(Name, Purpose, null) : (written!, pending);
        if (await cluster.ExecuteAsync(_lease.Limit(command), Recorded("issueToken"), cancel) is not AccessResult.Written)
        {
            return null;
        }

        Write(token, isPending: false);
        Disk.Delete(PendingFile);
        directory.AcceptLocally();
        foreach (var id in former.Where(id => id != command.Name))
        {
            await cluster.ExecuteAsync(new AccessDelete(AccessKind.Token, id), Recorded("revokeToken"), cancel);
        }

        return token;

        bool IsGood() => pending is null && directory.Find(written)?.Rights.Allows(AccessAreas.Everything, AccessLevels.Manage, null) is true;
    }

    private WriteOptions Recorded(string operation) => new(
        Reason: Purpose, Audit: new AuditContext(Name, "gateway", "", "", AccessLevels.Write, operation, AuditContexts.ResourceOf(Routes.Account(Name))));

    [LoggerMessage(3291, LogLevel.Warning, "The log has format {Format}, which cannot store accounts or the audit log. "
        + "The token in {File} works at this gateway only, until you finalize the upgrade with --format {Newest}.")]
    private static partial void LocalOnly(ILogger logger, int format, string file, int newest);

    [LoggerMessage(3243, LogLevel.Error, "The administrator's token cannot be written to {File}: {Problem} Fix the cause and restart the gateway.")]
    private static partial void NotWritten(ILogger logger, string file, string problem);
}
