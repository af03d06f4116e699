namespace Quorate.Dashboard.Model;

/// <summary>The last revision of a key that no longer exists.</summary>
/// <param name="Account">The account that deleted the key; null if the audit log has no entry for the deletion.</param>
public sealed record KeyRemovalFacts(KeyRevisionView? Last, string? Account);
