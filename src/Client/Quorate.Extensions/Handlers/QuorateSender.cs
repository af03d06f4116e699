using Microsoft.Extensions.Options;

namespace Quorate.Extensions;

/// <summary>Sends typed messages and starts runs, with the options of <see cref="QuorateJson"/>.</summary>
public sealed class QuorateSender
{
    private readonly QuorateClient _client;
    private readonly Declarations _declarations;
    private readonly QuorateJson _json;

    internal QuorateSender(IServiceProvider services)
    {
        _client = QuorateExtensions.ClientOf(services);
        _declarations = services.GetRequiredService<Declarations>();
        _json = services.GetRequiredService<IOptions<QuorateJson>>().Value;
    }

    /// <param name="dedupId">A second message with this id is not enqueued within the queue's deduplication window.</param>
    /// <param name="delay">The time until the first delivery.</param>
    public async Task<EnqueuedMessageView> SendAsync<T>(
        string queue, T message, string? dedupId = null, TimeSpan? delay = null, CancellationToken cancellation = default)
    {
        var body = new NewQueueMessage(_json.Write(message), DelayMs: (long?)delay?.TotalMilliseconds, DedupId: dedupId);
        try
        {
            return await EnqueueAsync();
        }
        catch (QuorateException error) when (error.Code == ErrorCodes.QueueNotFound && _declarations.Consumes(queue))
        {
            _declarations.ForgetQueue(queue);
            return await EnqueueAsync();
        }

        async Task<EnqueuedMessageView> EnqueueAsync()
        {
            await _declarations.EnsureQueueAsync(queue, cancellation);
            return (await _client.EnqueueAsync(queue, [body], cancellation: cancellation)).Messages[0];
        }
    }

    /// <summary>Starts the version that <c>AddWorkflow</c> has registered, or otherwise the current one.</summary>
    /// <param name="id">Repeating an id with the same input starts no second run. Null: a generated id.</param>
    public async Task<RunResponse> StartRunAsync<T>(string workflow, string? id, T input, CancellationToken cancellation = default)
    {
        var request = new StartRunRequest(id, _json.Write(input))
        {
            Version = await _declarations.VersionOfAsync(workflow, cancellation),
            ExpectedSteps = _declarations.StepsOf(workflow),
        };
        try
        {
            return await _client.StartRunAsync(workflow, request, cancellation: cancellation);
        }
        catch (QuorateException error) when (request.Version is { } version && IsUnknownVersion(error))
        {
            // A version that is merely too old must not be written again, because it would replace the current one.
            var current = await _client.GetWorkflowAsync(workflow, cancellation).OrNullAsync();
            if (error.Problem.Field == "version" && current?.Version >= version)
            {
                throw new InvalidOperationException(
                    $"The cluster no longer retains version {version} of '{workflow}', which this instance has registered.", error);
            }

            // The workflow has been deleted since this instance wrote it.
            _declarations.ForgetWorkflow(workflow, version);
        }

        request = request with { Version = await _declarations.VersionOfAsync(workflow, cancellation) };
        return await _client.StartRunAsync(workflow, request, cancellation: cancellation);
    }

    private static bool IsUnknownVersion(QuorateException error) =>
        error.Code == ErrorCodes.WorkflowNotFound || error.Problem.Field is "version" or "expectedSteps";
}
