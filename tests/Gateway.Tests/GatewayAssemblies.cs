using System.Reflection;
using Quorate.Server;

namespace Quorate.Gateway.Tests;

internal static class GatewayAssemblies
{
    /// <summary>The host, the server and the modules.</summary>
    public static readonly Assembly[] All =
        [typeof(GatewayFeatures).Assembly, typeof(GatewayModule).Assembly, .. GatewayFeatures.Modules.Select(module => module.GetType().Assembly)];

    public static IEnumerable<Type> Types => All.SelectMany(assembly => assembly.GetTypes());
}
