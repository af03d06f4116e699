using System.Text.RegularExpressions;

namespace Quorate.Architecture.Tests;

/// <summary>The eight packages that the product is required to use. A reference alone is not a use, so each row also names a call.</summary>
public sealed class RequiredPackageTests
{
    [Theory]
    [InlineData("Microsoft.AspNetCore.SignalR.Client", "src", "new HubConnectionBuilder")]
    [InlineData("MudBlazor", "src", "AddMud")]
    [InlineData("StackExchange.Redis", "src", @"ConnectionMultiplexer\.Connect")]
    [InlineData("Confluent.Kafka", "src", "new ProducerBuilder<")]
    [InlineData("Npgsql.EntityFrameworkCore.PostgreSQL", "src", @"\.UseNpgsql\(")]
    [InlineData("Swashbuckle.AspNetCore", "src", @"\.AddSwaggerGen\(")]
    [InlineData("bunit", "tests/Dashboard.Tests", "BunitContext")]
    [InlineData("Microsoft.Playwright", "e2e", @"Playwright\.CreateAsync\(")]
    public void RequiredPackage_IsReferencedAndUsed(string package, string folder, string call)
    {
        Assert.Contains(ProjectFile.All, project => project.Path.StartsWith(folder + "/", StringComparison.Ordinal) && project.Packages.Contains(package));
        Assert.Contains(Repository.Files(folder, "*.cs"), file => Regex.IsMatch(Repository.Read(file), call));
    }
}
