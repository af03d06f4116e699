using Quorate.Core.StateMachine.Access;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>
/// Keeps who there is, and what each signs in with, in the file <c>access.json</c>: a gateway that starts in an outage hears nothing of the state, and would shut out those who are to end it.
/// </summary>
internal sealed partial class KeptAccess(AccessDirectory directory, UserStore users, ClusterClient cluster, IConfiguration configuration, ILogger<KeptAccess> logger) : BackgroundService
{
    /// <summary>Neither invitations nor emergencies: they are of no use without a quorum.</summary>
    private static readonly AccessKind[] Kinds = [AccessKind.Account, AccessKind.Role, AccessKind.Token, AccessKind.Passkey, AccessKind.Password];

    /// <summary>Between two writes of the file at least, and at most: it says how old it is.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Refresh = TimeSpan.FromMinutes(10);

    private static readonly JsonSerializerOptions Json = new() { RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true };

    private readonly string _file = Path.Combine(GatewayConfiguration.DataDirectory(configuration), "access.json");
    private readonly Pulse _changed = new();

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        directory.Changed += _changed.Beat;
        directory.Changed += users.EvictDeleted;
        try
        {
            if (File.Exists(_file) && JsonSerializer.Deserialize<Copy>(await File.ReadAllBytesAsync(_file, cancellationToken), Json) is { } copy)
            {
                directory.Recall(AccessTable.Of(copy.Entries.Select(each => new AccessEntry(each.Kind, each.Name, each.Values, default, null))), copy.AsOf);
                copy.Lockouts.ForEach(each => users.LockOut(each.Key, each.Value));
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            NotKept(logger, _file, error.Message);
        }

        await base.StartAsync(cancellationToken);
    }

    public override Task StopAsync(CancellationToken cancellationToken)
    {
        directory.Changed -= _changed.Beat;
        directory.Changed -= users.EvictDeleted;
        return base.StopAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var next = _changed.Next;
            if (!directory.IsEmpty)
            {
                Keep(cluster.Peek(CopyOf));
                await Task.Delay(Pause, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            await next.WaitAsync(Refresh, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static Copy CopyOf(ClusterState state) => new(
        Times.Of(state.Time),
        [.. Kinds.SelectMany(state.Access.All).Select(each => new Entry(each.Kind, each.Name, each.Values))],
        [.. state.Access.All(AccessKind.Lockout).Select(each => KeyValuePair.Create(each.Name, Times.Of(each.ExpiresAt, state.Calendar).GetValueOrDefault()))]);

    private void Keep(Copy copy)
    {
        try
        {
            DurableFile.CreateDirectory(Path.GetDirectoryName(_file)!);
            DurableFile.Replace(_file, JsonSerializer.SerializeToUtf8Bytes(copy, Json));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or DataDirectoryException)
        {
            NotKept(logger, _file, error.Message);
        }
    }

    [LoggerMessage(3246, LogLevel.Warning, "Cannot cache accounts in {File}: {Problem} If this gateway starts without a quorum, sign-in will fail.")]
    private static partial void NotKept(ILogger logger, string file, string problem);

    /// <param name="Lockouts">Accounts, each with the end by the wall clock.</param>
    private sealed record Copy(DateTimeOffset AsOf, List<Entry> Entries, List<KeyValuePair<string, DateTimeOffset>> Lockouts);

    private sealed record Entry(AccessKind Kind, string Name, IReadOnlyList<string> Values);
}
