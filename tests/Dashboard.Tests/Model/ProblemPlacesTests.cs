using Quorate.Dashboard.Model;

namespace Quorate.Dashboard.Tests.Model;

public class ProblemPlacesTests
{
    [Fact]
    public void EachKind_LeadsToAPage() =>
        Assert.All(typeof(ProblemKinds).GetFields(), kind => Assert.NotEqual(Addresses.Overview, ProblemPlaces.PageOf((string)kind.GetRawConstantValue()!)));
}
