using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Formats;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>A name that is used again inherits nothing, and an account has one invitation.</summary>
public sealed class StaleAccessTests
{
    private readonly Replica _replica = new();

    [Fact]
    public void Role_Deleted_IsRemovedFromItsAccounts()
    {
        Raise(12);
        Put(AccessKind.Role, "team", "keys:read:a/");
        Put(AccessKind.Account, "ada", "team", "viewer");
        var before = _replica.State.Access.Get(AccessKind.Account, "ada")!;

        _replica.Apply(new AccessDelete(AccessKind.Role, "team"));

        Assert.Equal(["viewer"], RolesOfAda());
        Assert.Equal(before.CreatedAt, _replica.State.Access.Get(AccessKind.Account, "ada")!.CreatedAt);
    }

    [Fact]
    public void Role_Created_IsHeldByNoAccount_AndReplaced_KeepsItsAccounts()
    {
        Raise(12);
        Put(AccessKind.Account, "ada", "team");

        Put(AccessKind.Role, "team", "keys:read:a/");
        Assert.Empty(RolesOfAda());

        Put(AccessKind.Account, "ada", "team");
        Put(AccessKind.Role, "team", "keys:read:b/");
        Assert.Equal(["team"], RolesOfAda());
    }

    [Theory]
    [InlineData(AccessKind.Invitation, "bob's", "new")]
    [InlineData(AccessKind.Password, "bob's")]
    [InlineData(AccessKind.Passkey, "bob's")]
    [InlineData(AccessKind.Token, "ada's", "bob's")]
    public void InvitationOrCredential_EndsTheEarlierInvitationsOfItsAccount(AccessKind kind, params string[] left)
    {
        Raise(12);
        foreach (var account in (string[])["ada", "bob"])
        {
            Put(AccessKind.Account, account);
            Put(AccessKind.Invitation, $"{account}'s", account, "hash");
        }

        Put(kind, "new", "ada", "hash");

        Assert.Equal(left, NamesOf(AccessKind.Invitation));
    }

    [Fact]
    public void Account_Deleted_EndsItsBreakGlassAccess_ButNotThatOfAProvidersUser()
    {
        Raise(12);
        Put(AccessKind.Account, "ada");
        Put(AccessKind.Emergency, "ada", "ada", "reason");
        Put(AccessKind.Emergency, "provider/1", "ada", "reason");

        _replica.Apply(new AccessDelete(AccessKind.Account, "ada"));

        Assert.Equal(["provider/1"], NamesOf(AccessKind.Emergency));
    }

    [Fact]
    public void EarlierFormat_ReplaysAsBefore_AndItsLeftoversEndWithIt()
    {
        Raise(11);
        Put(AccessKind.Role, "gone");
        Put(AccessKind.Role, "kept");
        Put(AccessKind.Account, "ada", "gone", "kept", "metrics", "developer:a/");
        Put(AccessKind.Invitation, "first", "ada", "hash");
        Put(AccessKind.Invitation, "second", "ada", "hash");
        _replica.Apply(new AccessDelete(AccessKind.Role, "gone"));
        Assert.Contains("gone", RolesOfAda());
        Assert.Equal(["first", "second"], NamesOf(AccessKind.Invitation));

        Raise(12);

        Assert.Equal(["kept", "metrics", "developer:a/"], RolesOfAda());
        Assert.Equal(["second"], NamesOf(AccessKind.Invitation));
    }

    private void Raise(int format) => _replica.Apply(new FormatRaise(format));

    private void Put(AccessKind kind, string name, params string[] values) =>
        Assert.IsType<AccessResult.Written>(_replica.Apply(new AccessPut(kind, name, values, null)));

    private IReadOnlyList<string> RolesOfAda() => _replica.State.Access.Get(AccessKind.Account, "ada")!.Values;

    private IEnumerable<string> NamesOf(AccessKind kind) => _replica.State.Access.All(kind).Select(entry => entry.Name);
}
