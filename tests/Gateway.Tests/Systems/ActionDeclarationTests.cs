using System.Reflection;
using Quorate.Server.Platform.Api.Problems;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Safeguards;

namespace Quorate.Gateway.Tests.Systems;

public sealed class ActionDeclarationTests
{
    /// <summary>The defaults are safe, but a declaration must not rely on them.</summary>
    [Fact]
    public void EveryAction_StatesWhatItShowsMovesAndDestroys() => Assert.All(
        typeof(SystemActions).GetFields().Where(constant => constant.IsLiteral),
        constant =>
        {
            var declaration = Assert.Single(constant.CustomAttributes, each => each.AttributeType == typeof(ActionAttribute));
            var stated = declaration.NamedArguments.Select(argument => argument.MemberName).ToHashSet();
            Assert.Superset(new HashSet<string> { "Shows", "MovesTo", "Effect" }, stated);
            Assert.True(stated.Overlaps(["Redis", "Kafka", "Etcd"]), $"{constant.Name} has no group.");
        });

    [Fact]
    public void Declarations_AndTheRequest_HaveTheSameMembers()
    {
        var declared = ActionInfo.All.SelectMany(action => action.Members).Append("preview");

        Assert.Equal(ActionMember.All.Select(member => member.Name).Order(), declared.Distinct().Order());
        Assert.All(ActionInfo.All, action => Assert.Empty(action.Audited.Except(action.Members)));
        Assert.All(
            typeof(SystemActionRequest).GetProperties(), member => Assert.True(member.IsDefined(typeof(ActionMemberAttribute))));
    }

    [Fact]
    public void UndeclaredAction_FailsClosed()
    {
        var action = new ActionInfo("new", new(ActionObject.Key));

        Assert.True(action.IsDestructive);
        Assert.Equal(ActionPreview.Payloads, action.Declared.Shows);
        Assert.Equal(SystemRights.Whole, new ContentMove(action, "key", new()).Destination);
        Assert.DoesNotContain(["redis", "kafka", "etcd"], action.ExistsIn);
        Assert.Throws<InvalidArgumentException>(() => ActionRequests.Validate(action, "key", new(To: "other")));
        Assert.Equal(ActionObject.System, ActionInfo.Of("new").About);
    }

    [Theory]
    [InlineData("redis://a:1,b:1?allow=keys,get&payloads=granted", "redis://b:1,a:1?payloads=granted&allow=get&allow=keys,get", true)]
    [InlineData("redis://u:p%40!@a?locks=a%3A,b&payloads=granted", "redis://u:p%40%21@a?allow=&locks=b,a:", true)]
    [InlineData("redis://u:a,b@a", "redis://u:b,a@a", false)]
    [InlineData("redis://a?sentinelPassword=a,b", "redis://a?sentinelPassword=b,a", false)]
    [InlineData("redis://a?queues=a%2Cb", "redis://a?queues=a,b", false)]
    [InlineData("redis://a?locks=", "redis://a", false)]
    [InlineData("redis://a?payloads=open", "redis://a", false)]
    [InlineData("redis://a?payloads=x&payloads=none", "redis://a?payloads=none", false)]
    public void ConnectionStrings_AreComparedAsSets(string first, string second, bool isSame) =>
        Assert.Equal(isSame, ConnectionText.Canonical(first) == ConnectionText.Canonical(second));
}
