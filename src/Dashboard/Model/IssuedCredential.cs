namespace Quorate.Dashboard.Model;

/// <summary>A token or an invitation link. The gateway returns it only once.</summary>
public sealed record IssuedCredential(string Account, string Value, bool IsInvitation = false);
