using Quorate.Server.Platform.Api.Problems;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Access;

public sealed class AccountSharesTests
{
    private readonly AccountShares _shares = new(32, "tests");

    [Fact]
    public void Accounts_ThatTakeAllTheyCan_LeaveRoomForTheNext()
    {
        var taken = "abcd".Select(account => Fill(_ => _shares.Take(Of(account)))).ToList();
        Assert.Equal([32, 16, 8, 4], taken.Select(leases => leases.Count));

        foreach (var lease in taken.SelectMany(leases => leases))
        {
            lease.Dispose();
            lease.Dispose();
        }

        Assert.Equal(32, Fill(_ => _shares.Take(Of('d'))).Count);
    }

    [Fact]
    public void NamedResource_CountsOnce_ForAllRequestsAndAccounts()
    {
        var first = Fill(i => _shares.Join(Of('a'), $"topic-{i}"));
        var again = _shares.Join(Of('a'), "topic-0");
        Assert.Equal(32, Fill(i => _shares.Join(Of('b'), $"topic-{i}")).Count);
        Assert.Equal(16, Fill(i => _shares.Join(Of('c'), $"other-{i}")).Count);

        first[0].Dispose();
        Assert.Throws<RefusedRequestException>(() => _shares.Join(Of('a'), "other-0"));
        again.Dispose();
        _shares.Join(Of('a'), "other-0").Dispose();
    }

    [Fact]
    public void Weight_AboveTheLimit_IsAdmittedAlone()
    {
        using var large = _shares.Take(Of('a'), 1000);

        Assert.Throws<RefusedRequestException>(() => _shares.Take(Of('a')));
        _shares.Take(Of('b')).Dispose();
    }

    private static Rights Of(char account) => new($"{account}", [], []);

    private static List<IDisposable> Fill(Func<int, IDisposable> take)
    {
        var leases = new List<IDisposable>();
        Assert.Throws<RefusedRequestException>(() =>
        {
            while (leases.Count < 1000)
            {
                leases.Add(take(leases.Count));
            }
        });
        return leases;
    }
}
