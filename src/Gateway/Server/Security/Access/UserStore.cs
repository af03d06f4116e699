using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Identity;
using Quorate.Core.StateMachine.Access;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>
/// Keeps for ASP.NET Core Identity what people sign in with: in the replicated state, read from this gateway's own copy. Wrong passwords are counted by each gateway for itself, and a lockout is told to
/// the others, so that neither needs a quorum. The id of a user is the name of his account.
/// </summary>
internal sealed class UserStore(ClusterClient cluster, AccessDirectory directory, TimeProvider time) : IUserPasswordStore<User>, IUserLockoutStore<User>, IUserPasskeyStore<User>
{
    private const int IdDigits = 32;

    /// <summary>Of accounts that exist alone.</summary>
    private readonly ConcurrentDictionary<string, int> _failures = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, DateTimeOffset> _lockedUntil = new(StringComparer.Ordinal);

    /// <summary>The name of a passkey's entry: its own id may have a thousand bytes.</summary>
    public static string IdOf(byte[] credential) => Convert.ToHexStringLower(SHA256.HashData(credential))[..IdDigits];

    public static PasskeyView ViewOf(AccessEntry passkey) => new(passkey.Name, passkey.Values[3], Times.Of(passkey.CreatedAt));

    /// <summary>At this gateway alone.</summary>
    public void LockOut(string account, DateTimeOffset until) => _lockedUntil[account] = until;

    public Task<User?> FindByIdAsync(string userId, CancellationToken cancellationToken) => Task.FromResult(directory.Peek(table =>
        table.Get(AccessKind.Account, userId) is null ? null : new User(userId, table.Get(AccessKind.Password, userId)?.Values[1])));

    /// <summary>For other names than that of the account, of which there are none.</summary>
    public Task<User?> FindByNameAsync(string normalizedUserName, CancellationToken cancellationToken) => Task.FromResult<User?>(null);

    public async Task<IdentityResult> UpdateAsync(User user, CancellationToken cancellationToken)
    {
        if (user.Change is not { } change)
        {
            return IdentityResult.Success;
        }

        user.Change = null;
        if (directory.IsEmpty)
        {
            // He was read from before the start: a password that Identity hashes anew would take the place of a newer one.
            return Failed(SignInProblems.NotKept);
        }

        var options = new WriteOptions(Audit: user.Audit);
        try
        {
            if (user.Invitation is { } invitation)
            {
                var spent = await WriteAsync(new AccessDelete(AccessKind.Invitation, invitation));
                if (spent is not AccessResult.Deleted { Existed: true })
                {
                    return Failed(SignInProblems.Invitation);
                }
            }

            return await WriteAsync(change) is AccessResult.Written or AccessResult.Deleted
                ? IdentityResult.Success
                : Failed(SignInProblems.NotKept);
        }
        catch (Exception error) when (error is NoQuorumException or OverloadedException or DiskFullException)
        {
            return Failed(SignInProblems.NotKept);
        }

        Task<CommandResult> WriteAsync(Command command) => AccessLeftovers.RemoveAroundAsync(
            command, cluster, async () => await cluster.ExecuteAsync(command, options, cancellationToken),
            cancellationToken);
    }

    public Task SetPasswordHashAsync(User user, string? passwordHash, CancellationToken cancellationToken)
    {
        (user.PasswordHash, user.Change) = (passwordHash, new AccessPut(AccessKind.Password, user.Name, [user.Name, passwordHash!], null));
        return Task.CompletedTask;
    }

    public Task<string?> GetPasswordHashAsync(User user, CancellationToken cancellationToken) => Task.FromResult(user.PasswordHash);

    public Task<bool> HasPasswordAsync(User user, CancellationToken cancellationToken) => Task.FromResult(user.PasswordHash is not null);

    public Task AddOrUpdatePasskeyAsync(User user, UserPasskeyInfo passkey, CancellationToken cancellationToken)
    {
        string[] values =
        [
            user.Name, Convert.ToBase64String(passkey.PublicKey), Base64Url.EncodeToString(passkey.CredentialId), passkey.Name ?? "",
            passkey.SignCount.ToString(CultureInfo.InvariantCulture), passkey.IsBackupEligible.ToString(), string.Join(',', passkey.Transports ?? []),
        ];
        user.Change = new AccessPut(AccessKind.Passkey, IdOf(passkey.CredentialId), values, null);
        return Task.CompletedTask;
    }

    public Task RemovePasskeyAsync(User user, byte[] credentialId, CancellationToken cancellationToken)
    {
        user.Change = new AccessDelete(AccessKind.Passkey, IdOf(credentialId));
        return Task.CompletedTask;
    }

    public Task<IList<UserPasskeyInfo>> GetPasskeysAsync(User user, CancellationToken cancellationToken) =>
        Task.FromResult<IList<UserPasskeyInfo>>(directory.Peek(table => table.OwnedBy(user.Name, AccessKind.Passkey).Select(Read).ToList()));

    public Task<UserPasskeyInfo?> FindPasskeyAsync(User user, byte[] credentialId, CancellationToken cancellationToken) =>
        Task.FromResult(directory.Peek(table => table.Get(AccessKind.Passkey, IdOf(credentialId)) is { } entry && entry.Values[0] == user.Name ? Read(entry) : null));

    public Task<User?> FindByPasskeyIdAsync(byte[] credentialId, CancellationToken cancellationToken) =>
        directory.Peek(table => table.Get(AccessKind.Passkey, IdOf(credentialId))?.Values[0]) is { } name ? FindByIdAsync(name, cancellationToken) : Task.FromResult<User?>(null);

    public Task<int> IncrementAccessFailedCountAsync(User user, CancellationToken cancellationToken)
    {
        EvictDeleted();
        return Task.FromResult(_failures.AddOrUpdate(user.Name, 1, (_, count) => count + 1));
    }

    /// <summary>A later account of the same name must not inherit failed attempts or a lockout.</summary>
    public void EvictDeleted()
    {
        _failures.RemoveWhere(each => IsDeleted(each.Key));
        _lockedUntil.RemoveWhere(each => IsDeleted(each.Key));

        bool IsDeleted(string account) =>
            directory.Peek(table => !directory.IsEmpty && table.Get(AccessKind.Account, account) is null);
    }

    public Task<int> GetAccessFailedCountAsync(User user, CancellationToken cancellationToken) => Task.FromResult(_failures.GetValueOrDefault(user.Name));

    public Task ResetAccessFailedCountAsync(User user, CancellationToken cancellationToken)
    {
        _failures.TryRemove(user.Name, out _);
        return Task.CompletedTask;
    }

    public Task SetLockoutEndDateAsync(User user, DateTimeOffset? lockoutEnd, CancellationToken cancellationToken)
    {
        var end = lockoutEnd ?? DateTimeOffset.MinValue;
        LockOut(user.Name, end);
        user.Change = end > time.GetUtcNow() ? new AccessPut(AccessKind.Lockout, user.Name, [user.Name], (long)(end - time.GetUtcNow()).TotalMilliseconds) : new AccessDelete(AccessKind.Lockout, user.Name);
        return Task.CompletedTask;
    }

    /// <summary>Without a quorum the entry stays when its time is over.</summary>
    public Task<DateTimeOffset?> GetLockoutEndDateAsync(User user, CancellationToken cancellationToken)
    {
        var (own, told) = (_lockedUntil.GetValueOrDefault(user.Name), cluster.Peek(state => Times.Of(state.Access.Get(AccessKind.Lockout, user.Name)?.ExpiresAt, state.Calendar)));
        return Task.FromResult<DateTimeOffset?>(told > own ? told : own);
    }

    public Task<bool> GetLockoutEnabledAsync(User user, CancellationToken cancellationToken) => Task.FromResult(true);

    public Task SetLockoutEnabledAsync(User user, bool enabled, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<string> GetUserIdAsync(User user, CancellationToken cancellationToken) => Task.FromResult(user.Name);

    public Task<string?> GetUserNameAsync(User user, CancellationToken cancellationToken) => Task.FromResult<string?>(user.Name);

    public Task SetUserNameAsync(User user, string? userName, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<string?> GetNormalizedUserNameAsync(User user, CancellationToken cancellationToken) => Task.FromResult<string?>(user.Name);

    public Task SetNormalizedUserNameAsync(User user, string? normalizedName, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Accounts are made and deleted over the API.</summary>
    public Task<IdentityResult> CreateAsync(User user, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<IdentityResult> DeleteAsync(User user, CancellationToken cancellationToken) => throw new NotSupportedException();

    /// <summary>Each request's <see cref="UserManager{TUser}"/> disposes of its store, and this is the store of all.</summary>
    public void Dispose()
    {
    }

    private static IdentityResult Failed(string problem) => IdentityResult.Failed(new IdentityError { Code = problem });

    private static UserPasskeyInfo Read(AccessEntry entry) => new(
        Base64Url.DecodeFromChars(entry.Values[2]), Convert.FromBase64String(entry.Values[1]), Times.Of(entry.CreatedAt), uint.Parse(entry.Values[4], CultureInfo.InvariantCulture),
        entry.Values[6].Split(',', StringSplitOptions.RemoveEmptyEntries), isUserVerified: true, isBackupEligible: bool.Parse(entry.Values[5]), isBackedUp: false, attestationObject: [], clientDataJson: [])
    {
        Name = entry.Values[3],
    };
}
