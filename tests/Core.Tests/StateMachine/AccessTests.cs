using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Formats;

namespace Quorate.Core.Tests.StateMachine;

public sealed class AccessTests
{
    private readonly Replica _replica = new();

    [Fact]
    public void Account_Deleted_TakesAlongWhatItSignsInWith()
    {
        _replica.Apply(new FormatRaise(FormatTable.Newest));
        AccessKind[] kinds = [AccessKind.Token, AccessKind.Passkey, AccessKind.Password, AccessKind.Lockout, AccessKind.Invitation];
        foreach (var account in (string[])["ada", "bob"])
        {
            Assert.IsType<AccessResult.NoAccount>(_replica.Apply(new AccessPut(AccessKind.Passkey, account, [account, "key"], null)));
            _replica.Apply(new AccessPut(AccessKind.Account, account, ["viewer"], null));
            Assert.All(kinds, kind => Assert.IsType<AccessResult.Written>(_replica.Apply(new AccessPut(kind, $"{account}'s", [account, "secret"], null))));
        }

        _replica.Apply(new AccessDelete(AccessKind.Account, "ada"));

        Assert.All(kinds, kind => Assert.Equal("bob's", Assert.Single(_replica.State.Access.All(kind)).Name));
    }

    [Fact]
    public void Passkey_WhileANodeDoesNotKnowAny_IsRefused()
    {
        _replica.Apply(new FormatRaise(3));
        _replica.Apply(new AccessPut(AccessKind.Account, "ada", [], null));

        Assert.Equal(new CommandResult.FormatTooNew(4, 3), _replica.Apply(new AccessPut(AccessKind.Passkey, "id", ["ada", "key"], null)));
        Assert.Equal(new CommandResult.FormatTooNew(4, 3), _replica.Apply(new AccessDelete(AccessKind.Passkey, "id")));
        Assert.IsType<AccessResult.Written>(_replica.Apply(new AccessPut(AccessKind.Token, "id", ["ada", "hash"], null)));
    }
}
