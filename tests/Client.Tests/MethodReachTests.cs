using System.Reflection;

namespace Quorate.Client.Tests;

[Trait("Category", "Reach")]
public sealed class MethodReachTests
{
    [ReachFact]
    public void EveryMethod_HasSucceededInSomeTest_AlsoWithoutItsOptionalArguments()
    {
        var recorded = Reach.Recorded(ClientProbe.Kind);
        var missing = new List<string>();
        foreach (var method in ClientProbe.Packages.SelectMany(MethodsOf))
        {
            string[] needed = [ClientProbe.NameOf(method), ClientProbe.NameWithDefaultsOf(method)];
            missing.AddRange(needed.Where(name => !recorded.Contains(name)).Take(1));
        }

        Assert.True(
            missing.Count == 0,
            $"These {missing.Count} calls never succeeded. For each, add a test to tests/Client.Tests or tests/Gateway.Tests that checks "
            + $"its effect. Connect the client directly to a ClusterFixture or to AddQuorateInMemory:\n{string.Join('\n', missing)}");
    }

    private static List<MethodBase> MethodsOf(string package)
    {
        Assert.True(File.Exists(Path.Combine(AppContext.BaseDirectory, $"{package}.dll")), $"Reference {package} from tests/Client.Tests.");
        var methods = Assembly.Load(package).DefinedTypes
            .SelectMany(type => type.DeclaredMembers)
            .OfType<MethodBase>()
            .Where(ClientProbe.IsProbed)
            .ToList();
        Assert.True(methods.Count > 0, $"{package} has no probes. Build tests/Weaver, and then this project.");
        return methods;
    }
}
