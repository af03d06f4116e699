using System.Text.Json;

namespace Quorate.Extensions;

/// <summary>Implement <see cref="IStepHandler{TInput}"/>.</summary>
public interface IStepHandler
{
    internal Task DispatchAsync(StepContext step, CancellationToken cancellation);
}

/// <summary>Executes one step of a workflow. Each attempt gets an instance in a scope of its own.</summary>
/// <typeparam name="TInput">The type of the run's input.</typeparam>
public interface IStepHandler<in TInput> : IStepHandler
{
    /// <summary>
    /// Returning completes the step. After an exception it is attempted again, unless that is a
    /// <see cref="PermanentFailureException"/>.
    /// </summary>
    public Task ExecuteAsync(TInput input, StepContext context, CancellationToken cancellation);

    /// <summary>Undoes the step, which may not have taken effect. A step with a compensation must implement it.</summary>
    public Task CompensateAsync(TInput input, StepContext context, CancellationToken cancellation) =>
        throw new PermanentFailureException($"{GetType().Name} does not implement {nameof(CompensateAsync)}.");

    Task IStepHandler.DispatchAsync(StepContext step, CancellationToken cancellation)
    {
        var input = step.Json.Read<TInput>(step.Task.Input);
        if (step.Task.Compensates)
        {
            return CompensateAsync(input, step, cancellation);
        }

        return ExecuteAsync(input, step, cancellation);
    }
}

/// <summary>One attempt at a step.</summary>
/// <param name="json">Null for the default options.</param>
public sealed class StepContext(WorkflowTask task, QuorateJson? json = null)
{
    /// <summary>The run, the attempt, the idempotency key and the fencing token.</summary>
    public WorkflowTask Task => task;

    /// <summary>What the step passes to its direct successors and to its compensation.</summary>
    public JsonElement? Output { get; private set; }

    internal QuorateJson Json => json ?? QuorateJson.Default;

    public void SetOutput<T>(T value) => Output = Json.Write(value);

    /// <summary>The output of a direct predecessor, or in a compensation that of the step itself.</summary>
    /// <exception cref="KeyNotFoundException">There is no such output. <see cref="WorkflowTask.Outputs"/> lists them.</exception>
    public T OutputOf<T>(string step) => task.Outputs.TryGetValue(step, out var output)
        ? Json.Read<T>(output)
        : throw new KeyNotFoundException($"The step '{task.Step}' has received no output of the step '{step}'.");
}
