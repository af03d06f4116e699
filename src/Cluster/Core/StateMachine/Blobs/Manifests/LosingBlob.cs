namespace Quorate.Core.StateMachine.Blobs.Manifests;

/// <summary>A version of a blob that the resolution of its conflict can still select.</summary>
/// <param name="Region">The region that wrote it.</param>
public sealed record LosingBlob(string Region, BlobContent Content);
