namespace Quorate.Server.Platform.Api.Problems;

/// <summary>What all problems of one code have in common. Each feature declares its own; <see cref="ApiProblems"/> has those of all.</summary>
/// <param name="Code">One of <see cref="ErrorCodes"/>.</param>
/// <param name="Title">The code as a short sentence, the same every time.</param>
/// <param name="Members">What such a problem has beyond the common members.</param>
internal sealed record ProblemKind(string Code, int Status, string Title, params (string Name, Type Type)[] Members)
{
    /// <summary>Identifies the kind of problem (RFC 9457 §3.1.1); a name, not a place to look at.</summary>
    public string Type => $"urn:quorate:problem:{Code}";
}
