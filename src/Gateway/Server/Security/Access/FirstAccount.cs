using System.Text;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Audit;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>
/// Whoever may read the gateway's data directory may do everything: the file <c>admin-token</c> there has a token of the account <c>admin</c>, and <c>curlrc</c> has it for <c>curl -K</c>.
/// It is made whenever the gateway finds none that is valid.
/// </summary>
/// <remarks>
/// A data directory can have a <em>pending</em> token, from a cluster whose log format had no accounts. Its copy in
/// <c>admin-token.pending</c> distinguishes it from a revoked token. The cluster stores it once the format is raised.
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
        own.IsBeingIssued = true;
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
            var isAnswered = true;
            try
            {
                own.Written = await ReadAsync(_file, stoppingToken);
                var pending = await ReadPendingAsync(stoppingToken);
                if (await FindAsync(own.Written, pending, stoppingToken) is { } token)
                {
                    own.Value = token;
                    wait = await _lease.RenewAsync(token, stoppingToken);
                }
            }
            catch (Exception error) when (error is NoQuorumException or OverloadedException or DiskFullException or OperationCanceledException)
            {
                // Until the next try.
                isAnswered = error is not NoQuorumException { Upgrade: null };
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                NotWritten(logger, _file, error.Message);
                own.IsBeingIssued = false;
                return;
            }

            if (isAnswered)
            {
                own.IsBeingIssued = false;
            }

            await next.WaitAsync(wait, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task<string?> ReadAsync(string file, CancellationToken cancel) =>
        File.Exists(file) ? (await File.ReadAllTextAsync(file, cancel)).Trim() : null;

    /// <returns>The command that stores the pending token; null if there is none.</returns>
    private async Task<AccessPut?> ReadPendingAsync(CancellationToken cancel)
    {
        if (own.Written is not { } written || written != await ReadAsync(PendingFile, cancel))
        {
            return null;
        }

        return AccessDirectory.CommandFor(written, Name, Purpose);
    }

    private void Write(string token)
    {
        var (folder, line) = (Path.GetDirectoryName(_file)!, Encoding.ASCII.GetBytes(token + "\n"));
        DurableFile.CreateDirectory(folder);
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

        Write(token);
        Disk.Delete(PendingFile);
        foreach (var id in former.Where(id => id != command.Name))
        {
            await cluster.ExecuteAsync(new AccessDelete(AccessKind.Token, id), Recorded("revokeToken"), cancel);
        }

        return token;

        bool IsGood() => pending is null && directory.Find(written)?.Rights.Allows(AccessAreas.Everything, AccessLevels.Manage, null) is true;
    }

    private WriteOptions Recorded(string operation) => new(
        Reason: Purpose, Audit: new AuditContext(Name, "gateway", "", "", AccessLevels.Write, operation, AuditContexts.ResourceOf(Routes.Account(Name))));

    [LoggerMessage(3243, LogLevel.Error, "The administrator's token cannot be written to {File}: {Problem} Fix the cause and restart the gateway.")]
    private static partial void NotWritten(ILogger logger, string file, string problem);
}
