using System.Text;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Audit;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Permissions;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;

namespace Quorate.Gateway.Access;

/// <summary>
/// Whoever may read the gateway's data directory may do everything: the file <c>admin-token</c> there has a token of the account <c>admin</c>, and <c>curlrc</c> has it for <c>curl -K</c>.
/// It is made whenever the gateway finds none that is valid.
/// </summary>
internal sealed partial class FirstAccount(AccessDirectory directory, ClusterClient cluster, IConfiguration configuration, OwnToken own, ILogger<FirstAccount> logger) : BackgroundService
{
    public const string Name = "admin";
    public const string Role = AccessRoles.Admin;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly string _file = Path.Combine(GatewayConfiguration.DataDirectory(configuration), "admin-token");
    private readonly Pulse _changed = new();

    private string Purpose => $"{_file} on {Environment.MachineName}";

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        directory.Changed += _changed.Beat;
        return base.StartAsync(cancellationToken);
    }

    public override Task StopAsync(CancellationToken cancellationToken)
    {
        directory.Changed -= _changed.Beat;
        return base.StopAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var (next, wait) = (_changed.Next, Pause);
            try
            {
                own.Written = File.Exists(_file) ? (await File.ReadAllTextAsync(_file, stoppingToken)).Trim() : null;
                if (await FindAsync(own.Written, stoppingToken) is { } token)
                {
                    (own.Value, wait) = (token, Timeout.InfiniteTimeSpan);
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

    /// <param name="written">What the file has.</param>
    /// <returns>Null while the cluster does not know accounts yet, as in an upgrade.</returns>
    private async Task<string?> FindAsync(string? written, CancellationToken cancel)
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
            return await cluster.ExecuteAsync(new AccessPut(AccessKind.Account, Name, [Role], null), Recorded("putAccount"), cancel) is AccessResult.Written ? await FindAsync(written, cancel) : null;
        }

        // Those of earlier starts, whose data directory was not kept. Only a start ends them: another gateway may have the same name, and makes one anew.
        var former = own.Value is null ? cluster.Peek(state => state.Access.OwnedBy(Name, AccessKind.Token).Where(each => each.Values[2] == Purpose).Select(each => each.Name).ToList()) : [];
        var (token, command) = directory.Issue(Name, Purpose, null);
        if (await cluster.ExecuteAsync(command, Recorded("issueToken"), cancel) is not AccessResult.Written)
        {
            return null;
        }

        var folder = Path.GetDirectoryName(_file)!;
        DurableFile.CreateDirectory(folder);
        DurableFile.Replace(_file, Encoding.ASCII.GetBytes(token + "\n"));
        DurableFile.Replace(Path.Combine(folder, "curlrc"), Encoding.ASCII.GetBytes($"header = \"Authorization: Bearer {token}\"\n"));
        foreach (var id in former)
        {
            await cluster.ExecuteAsync(new AccessDelete(AccessKind.Token, id), Recorded("revokeToken"), cancel);
        }

        return token;

        bool IsGood() => directory.Find(written)?.Rights.Allows(AccessAreas.Everything, AccessLevels.Manage, null) is true;
    }

    private WriteOptions Recorded(string operation) => new(
        Reason: Purpose, Audit: new AuditContext(Name, "gateway", "", "", AccessLevels.Write, operation, AuditContexts.ResourceOf(Routes.Account(Name))));

    [LoggerMessage(3243, LogLevel.Error, "The administrator's token cannot be written to {File}: {Problem} Nobody can sign in with it before that is mended and the gateway is started again.")]
    private static partial void NotWritten(ILogger logger, string file, string problem);
}
