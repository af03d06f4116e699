using Microsoft.Extensions.Configuration;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Access;

public sealed class EntraSubjectTests
{
    [Theory]
    [InlineData("login.microsoftonline.com", "sub", true)]
    [InlineData("login.microsoftonline.us", "email", true)]
    [InlineData("shop.ciamlogin.com", "sub", true)]
    [InlineData("login.microsoftonline.com", "oid", false)]
    [InlineData("login.example.org", "sub", false)]
    public void Subject_AtEntraId_MustBeTheObjectId(string host, string claim, bool isAmbiguous)
    {
        string[] settings = [$"--Auth:Jwt:Authority=https://{host}/tenant", $"--Auth:Jwt:SubjectClaim={claim}"];

        var keys = ProviderConfiguration.AmbiguousSubjects(new ConfigurationBuilder().AddCommandLine(settings).Build());

        Assert.Equal(isAmbiguous, keys is ["Auth:Jwt:SubjectClaim"]);
    }
}
