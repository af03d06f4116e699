using Xunit.Abstractions;
using Xunit.Sdk;

namespace Quorate.Client.Tests.Coordination;

/// <summary>
/// Skips <see cref="ByzantineScenarios"/> outside Linux. All modes inherit the same methods, so a
/// <see cref="LinuxFactAttribute"/> would skip the other modes too.
/// </summary>
[XunitTestCaseDiscoverer("Quorate.Client.Tests.Coordination.ScenarioDiscoverer", "Quorate.Client.Tests")]
internal sealed class ScenarioFactAttribute : FactAttribute;

public sealed class ScenarioDiscoverer(IMessageSink diagnostics) : FactDiscoverer(diagnostics)
{
    protected override IXunitTestCase CreateTestCase(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute)
    {
        var isByzantine = testMethod.TestClass.Class.Name == typeof(ByzantineScenarios).FullName;
        if (isByzantine && Needs.WhyUnmet(Needs.Tls13) is { } reason)
        {
            var display = discoveryOptions.MethodDisplayOrDefault();
            var options = discoveryOptions.MethodDisplayOptionsOrDefault();
            return new XunitSkippedDataRowTestCase(DiagnosticMessageSink, display, options, testMethod, reason);
        }

        return base.CreateTestCase(discoveryOptions, testMethod, factAttribute);
    }
}
