using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Quorate.Client.Tests.Integrations;

/// <summary>The application model. <see cref="SampleProcessTests"/> runs it with a real cluster.</summary>
public sealed class AspireTests
{
    [Fact]
    public async Task AddQuorate_RunsQuorateDev_WithItsDataUnderObj()
    {
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });

        var resource = Assert.IsType<QuorateResource>(builder.AddQuorate("cluster").Resource);

        var arguments = new CommandLineArgsCallbackContext([]);
        foreach (var annotation in resource.Annotations.OfType<CommandLineArgsCallbackAnnotation>())
        {
            await annotation.Callback(arguments);
        }

        Assert.Equal("quorate", resource.Command);
        Assert.Equal(
            ["dev", "--Auth:Mode=None", "--data", Path.Combine("obj", "quorate", "cluster"), "--urls"], arguments.Args.Take(5));
        Assert.Equal("{cluster.bindings.http.url}", resource.ConnectionStringExpression.ValueExpression);
    }

    [Fact]
    public void AddQuorate_WhenPublishing_AsksForAConnectionString()
    {
        var builder = DistributedApplication.CreateBuilder(["--operation", "publish"]);

        var resource = builder.AddQuorate("cluster").Resource;

        Assert.Empty(builder.Resources.OfType<QuorateResource>());
        Assert.Equal("{cluster.connectionString}", resource.ValueExpression);
    }
}
