namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>The problems that an endpoint answers, as endpoint metadata.</summary>
internal sealed record EndpointProblems(IReadOnlyList<ProblemKind> Kinds);
