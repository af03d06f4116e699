using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Quorate.Extensions;

/// <summary>A queue or a step, with the type that handles it.</summary>
/// <param name="Step">Null for the messages of a queue.</param>
internal sealed record HandlerRegistration(string Queue, string? Step, Type Handler, WorkerOptions Options);

internal sealed record WorkflowRegistration(string Name, WorkflowDefinition Definition);

/// <summary>Registers handlers that the host runs, with a scope for each message or task.</summary>
/// <remarks>When the host stops, running handlers can finish until its shutdown timeout.</remarks>
public static class HandlerRegistrations
{
    /// <summary>Consumes a queue. The host creates the queue if it does not exist.</summary>
    public static IServiceCollection AddQueueHandler<[DynamicallyAccessedMembers(PublicConstructors)] THandler>(
        this IServiceCollection services, string queue, WorkerOptions? options = null)
        where THandler : class, IQueueHandler => services.AddHandler<THandler>(queue, step: null, options);

    /// <summary>Executes and compensates one step. The host receives no tasks of steps that it has not registered.</summary>
    /// <param name="taskQueue">The step's task queue, which is the name of its workflow by default.</param>
    public static IServiceCollection AddStepHandler<[DynamicallyAccessedMembers(PublicConstructors)] THandler>(
        this IServiceCollection services, string taskQueue, string step, WorkerOptions? options = null)
        where THandler : class, IStepHandler
    {
        ArgumentException.ThrowIfNullOrEmpty(step);
        return services.AddHandler<THandler>(taskQueue, step, options);
    }

    /// <summary>
    /// Writes a definition when the host starts. <see cref="QuorateSender"/> then starts runs of that version, also after
    /// a newer instance has replaced it.
    /// </summary>
    public static IServiceCollection AddWorkflow(this IServiceCollection services, string name, WorkflowDefinition definition)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        services.RequireNone<WorkflowRegistration>(other => other.Name == name, $"The workflow '{name}' is already registered.");
        return services.AddQuorateSender().AddSingleton(new WorkflowRegistration(name, definition));
    }

    /// <summary>Registers <see cref="QuorateSender"/>, as the other methods of this class do.</summary>
    public static IServiceCollection AddQuorateSender(this IServiceCollection services)
    {
        services.AddLogging().AddOptions().TryAddSingleton<Declarations>();
        services.TryAddSingleton(provider => new QuorateSender(provider));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, HandlerHost>());
        return services;
    }

    private static IServiceCollection AddHandler<[DynamicallyAccessedMembers(PublicConstructors)] THandler>(
        this IServiceCollection services, string queue, string? step, WorkerOptions? options)
        where THandler : class
    {
        ArgumentException.ThrowIfNullOrEmpty(queue);
        options ??= new();
        options.Validate();

        // Two handlers would each get a part of the work.
        services.RequireNone<HandlerRegistration>(
            other => other.Queue == queue && other.Step == step,
            step is null ? $"The queue '{queue}' already has a handler." : $"The step '{step}' of '{queue}' already has a handler.");
        services.TryAddScoped<THandler>();
        return services.AddQuorateSender().AddSingleton(new HandlerRegistration(queue, step, typeof(THandler), options));
    }

    private static void RequireNone<T>(this IServiceCollection services, Func<T, bool> isSame, string error)
    {
        if (services.Any(service => !service.IsKeyedService && service.ImplementationInstance is T other && isSame(other)))
        {
            throw new InvalidOperationException(error);
        }
    }
}
