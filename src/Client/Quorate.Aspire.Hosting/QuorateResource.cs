using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>Three nodes, a gateway and the console in one local process.</summary>
public sealed class QuorateResource(string name, string command, string workingDirectory) : ExecutableResource(name, command, workingDirectory), IResourceWithConnectionString
{
    public EndpointReference Endpoint => new(this, "http");

    public ReferenceExpression ConnectionStringExpression => ReferenceExpression.Create($"{Endpoint.Property(EndpointProperty.Url)}");
}
