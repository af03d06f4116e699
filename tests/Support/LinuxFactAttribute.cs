namespace Quorate.Testing;

/// <summary>A test that is skipped outside Linux. See <see cref="Needs"/> for the usual reasons.</summary>
internal sealed class LinuxFactAttribute : FactAttribute
{
    public LinuxFactAttribute(string need) => Skip = Needs.WhyUnmet(need);
}

/// <inheritdoc cref="LinuxFactAttribute"/>
internal sealed class LinuxTheoryAttribute : TheoryAttribute
{
    public LinuxTheoryAttribute(string need) => Skip = Needs.WhyUnmet(need);
}
