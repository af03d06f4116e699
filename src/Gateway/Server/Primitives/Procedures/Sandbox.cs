using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using Jint;
using Jint.Native;
using Jint.Runtime;
using Jint.Runtime.Descriptors;
using Jint.Runtime.Interop;
using Quorate.Core.StateMachine.Procedures;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>How a run ended.</summary>
/// <param name="Result">JSON; empty if the run failed.</param>
internal readonly record struct RunOutcome(ReadOnlyMemory<byte> Result, ProblemResult? Failure, long Statements)
{
    public bool ExceededLimit => Failure?.Kind == ProcedureProblems.LimitExceeded;
}

/// <summary>A Jint engine that runs one procedure at a time, on one thread.</summary>
/// <remarks>
/// Guarding the built-ins takes milliseconds, so calls share the engine. They share no state: the built-ins are frozen, the top level of the source runs
/// in a new scope for each call, and the global object is restored afterwards.
/// </remarks>
internal sealed partial class Sandbox
{
    /// <summary>Jint's caches only grow, so a lane replaces its sandbox after runs have allocated this much.</summary>
    private const long LifetimeBytes = 1L << 30;

    private const int MaxMessageLength = 1000;

    private static readonly ConditionalWeakTable<Procedure, CompiledScript> Scripts = [];

    private readonly ConditionalWeakTable<CompiledScript, JsValue> _factories = [];
    private readonly long _allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
    private readonly Engine _engine;
    private readonly ScriptBudget _budget;
    private readonly InexactNumbers _numbers;
    private readonly BuiltInGuards _guards;
    private readonly TransactionObject _tx;
    private readonly GlobalSnapshot _globals;
    private int? _failedAt;

    public Sandbox(ScriptLimits limits)
    {
        _budget = new ScriptBudget(limits);
        _engine = new Engine(options =>
        {
            options.DisableStringCompilation().LimitRecursion(ScriptLimits.Recursion).Constraint(_budget);
            (options.Culture, options.TimeZone) = (CultureInfo.InvariantCulture, TimeZoneInfo.Utc);
            options.Constraints.StackOverflowGuard = true;
            options.Constraints.RegexTimeout = limits.MatchTime;
            options.Constraints.MaxArraySize = (uint)limits.ArrayLength;
        });
        _numbers = new InexactNumbers(_engine, _budget);
        _guards = new BuiltInGuards(_engine, _budget, _numbers);
        _tx = new TransactionObject(_engine, _guards, _numbers);
        var wrap = new ClrFunction(_engine, "guard", (_, pair) => _guards.Guard(pair[0].AsString(), pair[1]));
        _engine.Call(_engine.Evaluate(Intrinsics.Harden), JsValue.Undefined, [wrap, new StringFunction(_engine, _guards)]);
        Define(ScriptRewriter.CheckValue, given => _guards.CheckValue(given.At(0)));
        Define(ScriptRewriter.CheckKey, given => _guards.CheckKey(given.At(0)));
        Define(ScriptRewriter.CheckExponent, given => _guards.CheckExponent(given.At(0)));
        Define(ScriptRewriter.CheckText, given => _guards.CheckText(given.At(0)));
        Define(ScriptRewriter.CheckSpread, given => _guards.CheckSpread(given.At(0)));
        Define(ScriptRewriter.Add, given => _guards.Add(given.At(0), given.At(1), appends: false));
        Define(ScriptRewriter.Append, given => _guards.Add(given.At(0), given.At(1), appends: true));
        Define(ScriptRewriter.Left, _ => _guards.Deferred.Left);
        Define(ScriptRewriter.Right, _ => _guards.Deferred.Right);
        _globals = _engine.Advanced.CaptureGlobalSnapshot();

        void Define(string name, Func<JsValue[], JsValue> guard) => _engine.Global.DefineOwnProperty(
            name, new PropertyDescriptor(_tx.Freeze(new ClrFunction(_engine, name, (_, given) => guard(given))), PropertyFlag.AllForbidden));
    }

    public bool IsWornOut => GC.GetAllocatedBytesForCurrentThread() - _allocatedBefore > LifetimeBytes;

    /// <param name="arguments">JSON.</param>
    /// <exception cref="RefusedRequestException">The source is not a valid procedure.</exception>
    public RunOutcome Run(Procedure procedure, ReadOnlyMemory<byte> arguments, ProcedureTransaction transaction)
    {
        var script = Scripts.GetValue(procedure, static each => ScriptCompiler.Compile(each.Source));
        (_tx.Current, _failedAt) = (transaction, null);
        _budget.Begin();
        try
        {
            var run = _engine.Call(_factories.GetValue(script, each => _engine.Evaluate(each.Factory)));
            var value = run.IsCallable()
                ? _engine.Call(run, _tx.Instance, _tx.Parse(arguments.Span))
                : throw new JavaScriptException(_engine.Intrinsics.TypeError, "'run' is not a function");
            var result = _tx.Serialize(value.IsUndefined() ? JsValue.Null : value, "result");
            return result.Length <= ScriptLimits.ResultBytes
                ? new(result, null, _budget.Statements)
                : throw _budget.Stop("result", $"its result has more than {ScriptLimits.ResultBytes} bytes");
        }
        catch (Exception error) when (NoteLine(error))
        {
            // A script can make the interpreter throw anything. None of it may end the lane.
            return new(default, FailureOf(error, _failedAt ?? script.RunLine), _budget.Statements);
        }
        finally
        {
            _tx.Current = null;
            _numbers.Clear();
            _engine.Advanced.ResetCallStack();
            _engine.Advanced.RestoreGlobalSnapshot(_globals);
        }
    }

    /// <summary>An exception filter: Jint's own limit exceptions have no location, but the call stack is intact until a handler is chosen.</summary>
    private bool NoteLine(Exception error)
    {
        try
        {
            _failedAt = LineOf(error) ?? LineOf(_engine.Advanced.StackTrace);
        }
        catch (Exception)
        {
            // An error's stack has a guarded getter, which throws once the run has exceeded a limit. The budget records
            // that limit. A filter that throws counts as false, so the script's error would escape from the sandbox.
        }

        return true;
    }

    private static int? LineOf(string? stack) =>
        StackFrame().Match(stack ?? "") is { Success: true } frame ? int.Parse(frame.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex(ScriptCompiler.SourceName + @":([0-9]{1,9}):")]
    private static partial Regex StackFrame();

    private static int? LineOf(Exception error)
    {
        for (var each = error; each is not null; each = each.InnerException)
        {
            if (JintException.TryGetJavaScriptLocation(each, out var location) && location is { SourceFile: ScriptCompiler.SourceName, Start.Line: > 0 })
            {
                return location.Start.Line;
            }

            if (JintException.TryGetJavaScriptCallStack(each, out var stack) && LineOf(stack) is { } line)
            {
                return line;
            }
        }

        return null;
    }

    private ProblemResult FailureOf(Exception error, int line)
    {
        var message = error is JavaScriptException thrown && _budget.Exceeded is null ? Describe(thrown) : error.Message;
        _ = error switch
        {
            RecursionDepthOverflowException or InsufficientExecutionStackException => _budget.TooDeep(),
            MemoryLimitExceededException => _budget.TooManyElements(),
            OutOfMemoryException => _budget.OutOfMemory(),
            TimeoutException => _budget.Stop("time", $"a regular expression needs more than {_budget.Limits.MatchTime.TotalMilliseconds} ms"),
            TransactionTooLargeException large => _budget.Stop(large.Limit, large.Message),
            _ => null,
        };

        // The round trip replaces unpaired surrogates.
        message = message.Length > MaxMessageLength ? message[..MaxMessageLength] + "…" : message;
        return _budget.Exceeded is var (limit, reason) ? ProcedureProblems.Exceeded(limit, reason, line)
            : error is RefusedRequestException refused ? refused.Problem
            : ProcedureProblems.Threw(Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(message)), line);
    }

    private string Describe(JavaScriptException thrown)
    {
        try
        {
            return TypeConverter.ToString(thrown.Error is JsObject ? _guards.Stringify(thrown.Error, JsValue.Undefined, JsValue.Undefined) : thrown.Error);
        }
        catch (Exception)
        {
            // The conversion runs script code, which can fail like any other.
            return thrown.Message;
        }
    }
}
