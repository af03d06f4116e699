using System.Runtime;

namespace Quorate.Gateway.Procedures;

/// <summary>The last resort against a built-in that loops without ever checking the budget. It would otherwise occupy its lane for good.</summary>
/// <remarks>
/// Aborting a thread can corrupt whatever it was changing. The watchdog therefore never aborts one that reads the mirror, and the engine is discarded.
/// It counts its own ticks instead of time, so a paused process does not look stuck.
/// </remarks>
internal sealed class ScriptWatchdog
{
    private const int TickMs = 100;
    private const int StuckTicks = 20;

    private readonly ScriptBudget _budget;
    private readonly CancellationTokenSource _abort = new();
    private readonly Timer _timer;
    private volatile bool _isRunning;
    private volatile bool _isPaused;
    private int _isTicking;
    private long _checks;
    private int _ticks;

    public ScriptWatchdog(ScriptBudget budget) => (_budget, _timer) = (budget, new Timer(_ => Tick()));

    public bool HasAborted => _abort.IsCancellationRequested;

    /// <summary>Set while the script calls code that must not be aborted.</summary>
    public bool IsPaused
    {
        set => _isPaused = value;
    }

    /// <exception cref="OperationCanceledException">The script was aborted.</exception>
    public void Run(Action script)
    {
        _isRunning = true;
        if (Interlocked.Exchange(ref _isTicking, 1) == 0)
        {
            _timer.Change(TickMs, Timeout.Infinite);
        }

        try
        {
#pragma warning disable SYSLIB0046 // See the remarks.
            ControlledExecution.Run(script, _abort.Token);
#pragma warning restore SYSLIB0046
        }
        finally
        {
            _isRunning = false;
        }
    }

    private void Tick()
    {
        var checks = _budget.Checks;
        (_checks, _ticks) = (checks, checks == _checks && _isRunning && !_isPaused ? _ticks + 1 : 0);
        if (_ticks >= StuckTicks)
        {
            _abort.Cancel();
            return;
        }

        // The timer stops while no script runs.
        Interlocked.Exchange(ref _isTicking, 0);
        if (_isRunning && Interlocked.Exchange(ref _isTicking, 1) == 0)
        {
            _timer.Change(TickMs, Timeout.Infinite);
        }
    }
}
