using System.Security.Claims;
using Microsoft.Extensions.Configuration;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Security.Access;

namespace Quorate.Gateway.Tests.Access;

public sealed class ProviderClaimsTests
{
    private readonly CapturedLog _log = new();

    [Theory]
    [InlineData("https://example.org/groups", "https://example.org/groups", "shop", 1)]
    [InlineData("resource_access.quorate.roles", "resource_access", """{"quorate":{"roles":["other","shop"]}}""", 1)]
    [InlineData("realm_access.roles", "realm_access", "shop", 0)]
    [InlineData("realm_access.roles", "realm_access", "[1]", 0)]
    public void Groups_AreAClaimOrAPathIntoOne(string setting, string claim, string value, int roles) =>
        Assert.Equal(roles, Read($"--Auth:Jwt:GroupsClaim={setting}", new Claim(claim, value))!.Roles!.Count);

    [Theory]
    [InlineData("roles", "has no roles")]
    [InlineData("_claim_names", "too many")]
    public void Groups_ThatAreMissing_AreLoggedWithTheClaimsThatCame(string claim, string cause)
    {
        Assert.Empty(Read("--Auth:Jwt:GroupsClaim=groups", new Claim(claim, "x"))!.Roles!);
        Assert.Matches($"'groups' .Auth:Jwt:GroupsClaim.*{cause}.*: {claim}", Assert.Single(_log.Lines));
    }

    [Fact]
    public void Subject_IsTheConfiguredClaim_WhichMustBePresent()
    {
        Assert.Equal("person", Read("--Auth:Jwt:SubjectClaim=oid", new("sub", "pairwise"), new("oid", "person"))!.Subject);
        Assert.Null(Read("--Auth:Jwt:SubjectClaim=oid", new Claim("sub", "pairwise")));
    }

    private SignedIn? Read(string setting, params Claim[] claims) =>
        new ProviderClaims(new ConfigurationBuilder().AddCommandLine([setting, "--Auth:Groups:shop=viewer"]).Build(), ProviderConfiguration.Jwt)
            .Read(new ClaimsPrincipal(new ClaimsIdentity(claims)), "jwt", DateTimeOffset.MaxValue, _log);
}
