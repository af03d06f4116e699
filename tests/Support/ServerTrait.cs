using Xunit.Abstractions;
using Xunit.Sdk;

namespace Quorate.Testing;

/// <summary>Puts a test into the category <c>Server</c>, which a plain <c>dotnet test</c> leaves out.</summary>
public sealed class ServerTrait : ITraitDiscoverer
{
    internal const string AssemblyName = "Quorate.Testing";
    internal const string TypeName = $"{AssemblyName}.{nameof(ServerTrait)}";

    public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute) =>
        [new("Category", "Server")];
}
