namespace Quorate.Common.Actions;

/// <summary>What became of an audited request. Only <see cref="Done"/> means that the operation took place.</summary>
internal enum AuditEffect
{
    Done,

    /// <summary>It failed, was refused, or changed nothing.</summary>
    Tried,

    /// <summary>It began to wait. The audit entry does not record how the wait ended.</summary>
    Waited,

    /// <summary>It needs the approval of other users or members.</summary>
    Requested,

    /// <summary>It consumed its approval. The next entry has the result of the operation.</summary>
    Authorized,
}
