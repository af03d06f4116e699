using Microsoft.AspNetCore.SignalR;
using Quorate.Core.StateMachine.Audit;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Live;

/// <summary>The live feed: for each topic first a snapshot (or, when resuming, what was missed), then deltas.</summary>
/// <param name="gateway">The services of the whole gateway; those of a request may be a region's.</param>
public sealed partial class LiveHub(RegionSet regions, RegionServices services, IServiceProvider gateway) : Hub
{
    private const int MaxTopics = 32;
    private const int MaxSubscriptions = 256;

    /// <summary>The subscriptions that the connection may still begin.</summary>
    private SemaphoreSlim Room => (SemaphoreSlim)Context.Items[nameof(Room)]!;

    public override Task OnConnectedAsync()
    {
        Context.Items[nameof(Room)] = new SemaphoreSlim(MaxSubscriptions);
        return Task.CompletedTask;
    }

    /// <summary>Streams changes of topics until the caller cancels. Nothing is buffered here: a slow reader gets larger steps.</summary>
    /// <param name="topics">Names of <see cref="Topics"/>, at most 32; at least one.</param>
    /// <param name="resumeFrom">
    /// Per topic the last version seen, and under <see cref="Topics.ClusterOf"/> its cluster. Topics left out begin with a snapshot.
    /// </param>
    /// <exception cref="HubException">A topic does not exist, or none was named; the account may read none, or asks too often; the connection has 256 subscriptions.</exception>
    public IAsyncEnumerable<LiveMessage> Subscribe(string[] topics, IDictionary<string, long>? resumeFrom, CancellationToken cancel)
    {
        if (topics is not { Length: > 0 })
        {
            throw new HubException($"Specify at least one topic: {string.Join(", ", Topics.All)}.");
        }

        if (topics.Length > MaxTopics)
        {
            throw new HubException($"A subscription can have at most {MaxTopics} topics.");
        }

        RequireNames(topics);
        var (caller, rights, own) = Admit();
        var all = own.GetRequiredService<LiveTopics>();
        var names = topics.Distinct(StringComparer.Ordinal).ToList();
        if (names.Find(name => !all.Exists(name)) is { } unknown)
        {
            throw new HubException(
                $"There is no topic '{unknown}'. Topics: {string.Join(", ", Topics.All)}, {Topics.KvWatch}<prefix>, {Topics.Bus}<pattern>, "
                + $"{Topics.SystemRows}<{string.Join('|', SystemFacets.All)}>.");
        }

        names.RemoveAll(name => !LiveTopics.MayRead(rights, name));
        if (names.Count == 0)
        {
            throw Refusal(caller!, ErrorCodes.Forbidden, string.Join(',', topics), "Your account has no permission to read any of these topics.");
        }

        var format = new FeedFormat(ApiJson.Options, ReadLimits());
        var messages = own.GetRequiredService<LiveFeed>()
            .FollowAsync(names, resumeFrom ?? new Dictionary<string, long>(), rights, format, Context.GetHttpContext(), cancel);
        return FollowAsync(WithHubErrorsAsync(messages), caller, gateway.GetRequiredService<AccessDirectory>());
    }

    /// <summary>Streams the records of a topic in an attached system until the caller cancels. It commits nothing.</summary>
    /// <exception cref="HubException">The request is not valid or not allowed, or a limit is reached.</exception>
    public IAsyncEnumerable<TailMessage> Tail(string system, string topic, JsonElement? options, CancellationToken cancel) => StreamAsync(
        [system, "records", topic, "tail"],
        (own, rights) => own.GetRequiredService<IRecordTails>()
            .Tail(Names.Require("system", system), Names.Require("topic", topic), TailOptionsOf(options), rights, cancel),
        cancel);

    /// <summary>A topic has the limits of the equivalent REST request.</summary>
    private static void RequireNames(string?[] topics)
    {
        try
        {
            for (var i = 0; i < topics.Length; i++)
            {
                var topic = topics[i]
                    ?? throw new HubException($"'topics[{i}]' must be the name of a topic, but is null.");
                if (topic.StartsWith(Topics.KvWatch, StringComparison.Ordinal))
                {
                    Names.RequireText("prefix", topic[Topics.KvWatch.Length..], Names.MaxBytes);
                }
                else if (topic.StartsWith(Topics.Bus, StringComparison.Ordinal))
                {
                    Names.RequireText("pattern", topic[Topics.Bus.Length..], Names.MaxBytes);
                }

                Names.RequireText($"topics[{i}]", topic, RequestHeadLimits.MaxLine);
            }
        }
        catch (InvalidArgumentException error)
        {
            throw new HubException(error.Message);
        }
    }

    /// <summary>SignalR sends only the message of a <see cref="HubException"/> to the caller.</summary>
    private static async IAsyncEnumerable<LiveMessage> WithHubErrorsAsync(IAsyncEnumerable<LiveMessage> source)
    {
        await using var messages = source.GetAsyncEnumerator();
        while (await MoveNextAsync())
        {
            yield return messages.Current;
        }

        async ValueTask<bool> MoveNextAsync()
        {
            try
            {
                return await messages.MoveNextAsync();
            }
            catch (BadHttpRequestException error)
            {
                throw new HubException(error.Message);
            }
        }
    }

    private TailOptions TailOptionsOf(JsonElement? options) =>
        options is null or { ValueKind: JsonValueKind.Null } ? new() : Parse<TailOptions>(options);

    /// <param name="open">Only its call and the first step of its result can reject the request.</param>
    /// <param name="path">The segments of the REST route: the system, the kind, the name and a verb.</param>
    private IAsyncEnumerable<T> StreamAsync<T>(string[] path, Func<IServiceProvider, Rights, IAsyncEnumerable<T>> open, CancellationToken cancel)
    {
        var (caller, rights, own) = Admit();
        return FollowAsync(ReadAsync(), caller, gateway.GetRequiredService<AccessDirectory>());

        async IAsyncEnumerable<T> ReadAsync()
        {
            IAsyncEnumerator<T> messages;
            try
            {
                var payloads = new PayloadAccess(Context.GetHttpContext()!, own, path[0], path[2]);
                payloads.Require();
                messages = open(own, rights).GetAsyncEnumerator(cancel);
                await messages.MoveNextAsync();
                payloads.NoteRead(AuditContexts.ResourceOf(Routes.OfSystem(path[0], path[1..])));
            }
            catch (BadHttpRequestException error)
            {
                throw error.StatusCode == StatusCodes.Status403Forbidden && caller is not null
                    ? Refusal(caller, ErrorCodes.Forbidden, $"{path[0]}/{path[2]}", error.Message)
                    : new HubException(error.Message);
            }

            await using (messages)
            {
                do
                {
                    yield return messages.Current;
                }
                while (await messages.MoveNextAsync());
            }
        }
    }

    private (Caller? Caller, Rights Rights, IServiceProvider Region) Admit()
    {
        var request = Context.GetHttpContext()!;
        var caller = request.Caller();
        return caller is not null && gateway.GetRequiredService<RequestLimits>().Asked(caller) is not null
            ? throw Refusal(caller, ErrorCodes.Overloaded, "", "Your account has exceeded its request rate limit.")
            : (caller, request.Rights(), services.Of(regions.Require(request.Request.Query[RegionSet.Parameter])));
    }

    private ListLimits ReadLimits()
    {
        try
        {
            return ListLimits.Of(Context.GetHttpContext()!);
        }
        catch (InvalidArgumentException error)
        {
            throw new HubException(error.Message);
        }
    }

    private HubException Refusal(Caller caller, string code, string topics, string message)
    {
        var context = new AuditContext(caller.Account, caller.SignedIn.Credential, caller.AddressIn(Context.GetHttpContext()!), "", AccessLevels.Read, Guarded.Subscribe, topics);
        gateway.GetRequiredService<IAuditReporter>().Note(context, code, null);
        return new HubException(message);
    }

    /// <summary>Ends with the rights that it began with. Between the requests of a long poll nobody else looks.</summary>
    private async IAsyncEnumerable<T> FollowAsync<T>(IAsyncEnumerable<T> messages, Caller? caller, AccessDirectory directory)
    {
        if (!Room.Wait(0))
        {
            throw new HubException($"A connection can have at most {MaxSubscriptions} subscriptions. Close one, or combine topics in one subscription.");
        }

        try
        {
            await foreach (var message in messages)
            {
                if (caller is not null && !directory.IsAsBefore(caller))
                {
                    Context.Abort();
                    yield break;
                }

                yield return message;
            }
        }
        finally
        {
            Room.Release();
        }
    }
}
