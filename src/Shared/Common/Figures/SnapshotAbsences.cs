namespace Quorate.Common.Figures;

/// <summary>The causes that a <c>not_archived</c> error reports.</summary>
internal static class SnapshotAbsences
{
    public const string ProblemMember = "absence";

    public const string NotRecorded = "not_recorded";

    /// <summary>The gateway's buffer has not reached the archive yet.</summary>
    public const string Delayed = "delayed";

    /// <summary>The size limit has evicted the snapshots of that time.</summary>
    public const string Evicted = "evicted";
}
