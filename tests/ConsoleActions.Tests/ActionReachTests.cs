namespace Quorate.ConsoleActions.Tests;

[Trait("Category", "Reach")]
public sealed class ActionReachTests
{
    [ReachFact]
    public void EveryConsoleAction_HasSucceededAgainstARealGateway()
    {
        var actions = ActionProbe.CallSites.Concat(SystemActions.All.Select(ActionProbe.NameOf)).ToList();
        var missing = actions.Except(Reach.Recorded(ActionProbe.Kind)).ToList();

        Assert.NotEmpty(ActionProbe.CallSites);
        Assert.True(
            missing.Count == 0,
            $"{missing.Count} of {actions.Count} console actions never succeeded. For each, add a test to "
            + "tests/ConsoleActions.Tests that clicks it, and checks what the user sees next and the gateway's state:\n"
            + string.Join('\n', missing));
    }
}
