namespace Quorate.Server.Platform.Api.Problems;

/// <summary>Metadata of endpoints that do more than answer, although they are read with GET: pages of others are refused there.</summary>
internal sealed class ActsOnRead;
