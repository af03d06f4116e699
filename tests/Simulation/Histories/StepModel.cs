using Quorate.Simulation.Checking;

namespace Quorate.Simulation.Histories;

internal enum StepAction
{
    Take,
    Complete,
    Read,
}

/// <param name="Token">Given, or reported with. Of a read: the one that completed the step, or 0.</param>
/// <param name="IsAnswered">False: nobody knows whether the report was accepted.</param>
internal readonly record struct StepOperation(StepAction Action, long Token, bool IsAnswered = true);

/// <summary>A step of a run: taken with ever greater tokens, completed once, by the last of them, and never taken afterwards.</summary>
internal sealed class StepModel : IModel<(long Token, bool IsDone), StepOperation>
{
    public (long Token, bool IsDone) Initial => default;

    public bool TryStep((long Token, bool IsDone) state, StepOperation operation, out (long Token, bool IsDone) next)
    {
        (var possible, next) = operation.Action switch
        {
            StepAction.Take => (!state.IsDone && operation.Token > state.Token, (operation.Token, false)),
            StepAction.Complete => state == (operation.Token, false) ? (true, (state.Token, true)) : (!operation.IsAnswered, state),
            _ => (operation.Token == (state.IsDone ? state.Token : 0), state),
        };
        return possible;
    }
}
