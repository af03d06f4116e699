using System.Runtime.CompilerServices;

namespace Quorate.Core.Collections;

internal static class Group
{
    /// <summary>The lookups that are prefetched together. Their data fits into the processor's second-level cache.</summary>
    public const int Size = 32;
}

/// <summary>One item for each lookup of a <see cref="Group"/>, on the stack.</summary>
[InlineArray(Group.Size)]
internal struct Group<T>
{
    private T _first;
}
