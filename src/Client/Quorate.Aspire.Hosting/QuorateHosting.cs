using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

public static class QuorateHosting
{
    /// <summary>
    /// Runs a cluster for development, on loopback and without sign-in; it is healthy once it has a quorum. A published application gets the connection string of a real cluster as a parameter instead.
    /// </summary>
    /// <param name="port">Of the API and the console; null: a free one.</param>
    /// <param name="dataDirectory">Null: <c>obj/quorate/NAME</c> of the app host, which lasts from run to run.</param>
    /// <param name="command">What starts a gateway; null: <c>quorate dev</c>.</param>
    public static IResourceBuilder<IResourceWithConnectionString> AddQuorate(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port = null, string? dataDirectory = null, string[]? command = null)
    {
        if (builder.ExecutionContext.IsPublishMode)
        {
            return builder.AddConnectionString(name);
        }

        command = command is [_, ..] ? command : ["quorate", "dev"];
        var resource = new QuorateResource(name, command[0], builder.AppHostDirectory);
        dataDirectory ??= Path.Combine("obj", "quorate", name);
        return builder.AddResource(resource)
            .WithHttpEndpoint(port)
            .WithArgs([.. command[1..], "--Auth:Mode=None", "--data", dataDirectory])
            .WithEnvironment("QUORATE_HOME", dataDirectory) // The user's contexts stay as they are.
            .WithArgs("--urls", ReferenceExpression.Create($"http://localhost:{resource.Endpoint.Property(EndpointProperty.TargetPort)}"))
            .WithHttpHealthCheck("/healthz/ready")
            .WithOtlpExporter();
    }
}
