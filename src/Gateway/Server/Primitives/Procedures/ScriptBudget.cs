using System.Diagnostics;
using System.Runtime.CompilerServices;
using Jint;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>Ends a run that exceeds its limits. Jint calls it before each statement, and the guards call it within statements.</summary>
internal sealed class ScriptBudget(ScriptLimits limits) : Constraint
{
    /// <summary>The estimated cost of an array element or property that a built-in is about to create.</summary>
    public const int ElementBytes = 32;

    /// <summary>Stops recursion that Jint does not count, such as built-ins that call each other. Far below the stack size of a lane.</summary>
    private const int MaxStackBytes = 4 << 20;

    /// <summary>Reading the CPU time takes a system call, which most runs end too early to need.</summary>
    private static readonly TimeSpan UncountedTime = TimeSpan.FromMilliseconds(1);

    private long _deadline = long.MaxValue;
    private long _allocationEnd = long.MaxValue;
    private TimeSpan? _startedAt;
    private nint _stackTop;

    public ScriptLimits Limits => limits;

    public long Statements { get; private set; }

    /// <summary>The first limit that the run exceeded. Jint may wrap the exception, so the sandbox reads this instead.</summary>
    public (string Limit, string Reason)? Exceeded { get; private set; }

    public void Begin()
    {
        (Statements, Exceeded, _stackTop, _startedAt) = (0, null, StackPosition(), null);
        _deadline = After(UncountedTime);
        _allocationEnd = GC.GetAllocatedBytesForCurrentThread() + limits.Bytes;
    }

    /// <summary>Jint resets constraints whenever the host calls into the engine, which also happens within a run.</summary>
    public override void Reset()
    {
    }

    public override void Check()
    {
        if (++Statements > limits.Statements && _stackTop != 0)
        {
            throw Stop("statements", $"it ran more than {limits.Statements} statements");
        }

        Require(0);
    }

    /// <summary>Checks time, stack and memory.</summary>
    /// <param name="bytes">What the next step is about to allocate.</param>
    public void Require(double bytes)
    {
        if (GC.GetAllocatedBytesForCurrentThread() + bytes > _allocationEnd)
        {
            throw OutOfMemory();
        }

        if (Stopwatch.GetTimestamp() > _deadline)
        {
            var now = ThreadClock.Now;
            var left = limits.Time - (now - (_startedAt ??= now));
            _deadline = left > TimeSpan.Zero ? After(left) : throw OutOfTime();
        }

        if (_stackTop - StackPosition() > MaxStackBytes)
        {
            throw TooDeep();
        }
    }

    /// <summary>Counts memory that is allocated later, in one piece with more of its kind.</summary>
    public void Reserve(long bytes)
    {
        _allocationEnd -= bytes;
        Require(0);
    }

    public void RequireString(double length) =>
        Require(length <= limits.StringLength ? 0 : throw Stop("memory", $"a string has more than {limits.StringLength} characters"));

    public void RequireArray(double length) => Require(length <= limits.ArrayLength ? 0 : throw TooManyElements());

    public Exception TooManyElements() => Stop("memory", $"an array has more than {limits.ArrayLength} elements");

    public Exception OutOfMemory() => Stop("memory", $"it needs more than {limits.Bytes >> 20} MiB of memory");

    public Exception OutOfTime() => Stop("time", $"it needs more than {limits.Time.TotalMilliseconds} ms of CPU time");

    public Exception TooDeep() => Stop("recursion", $"its calls or data are nested too deeply; the recursion limit is {ScriptLimits.Recursion}");

    /// <summary>An exception that scripts cannot catch.</summary>
    public Exception Stop(string limit, string reason)
    {
        Exceeded ??= (limit, reason);
        return new OperationCanceledException(reason);
    }

    private static long After(TimeSpan time) => Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency);

    private static nint StackPosition()
    {
        byte local = 0;
        return Unsafe.ByteOffset(ref Unsafe.NullRef<byte>(), ref local);
    }
}
