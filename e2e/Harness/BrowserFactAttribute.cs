namespace Quorate.EndToEnd.Harness;

/// <summary>A test that needs a browser. Without one it is skipped, except with <c>CI=true</c>, where it fails.</summary>
internal sealed class BrowserFactAttribute : FactAttribute
{
    public BrowserFactAttribute(params string[] programs) => Skip = Chromium.WhyMissing ?? LocalServer.WhyMissing(programs);
}

/// <inheritdoc cref="BrowserFactAttribute"/>
internal sealed class BrowserTheoryAttribute : TheoryAttribute
{
    public BrowserTheoryAttribute(params string[] programs) =>
        Skip = Chromium.WhyMissing ?? LocalServer.WhyMissing(programs);
}
