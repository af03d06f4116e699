using System.Buffers;
using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Proposals;

/// <summary>What the voters of a proposal are shown.</summary>
/// <param name="IsFromElsewhere">Another region vouched for who proposed it: an account here of his name has nothing to do with him.</param>
internal sealed record ProposalContent(JsonElement? Change, JsonElement? Payload, bool IsFromElsewhere = false);

/// <summary>A <see cref="ProposeRequest"/> as its command. What is shown and what is carried out come from the same bytes.</summary>
internal sealed record ProposalBody(ProposalOpen Command) : IBindableFromHttpContext<ProposalBody>, IEndpointParameterMetadataProvider
{
    private const string Anonymous = "anonymous";

    /// <summary>With a member twice, a voter might read the one and the gateway the other.</summary>
    private static readonly JsonSerializerOptions Strict = new(ApiJson.Options) { AllowDuplicateProperties = false };

    public static async ValueTask<ProposalBody?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var request = await JsonBody.ParseAsync(context, Read);
        var subject = Names.Require("subject", request.Subject);
        context.Rights().Require(AccessAreas.Proposals, AccessLevels.Write, subject);
        Payloads.Require("payload", request.Payload);
        var change = request.Change is null ? default : await ChangeOfAsync(Payloads.Require("change", request.Change), context);
        return new(new ProposalOpen(
            context.Caller()?.Person ?? Anonymous,
            subject,
            JsonSerializer.SerializeToUtf8Bytes(new ProposalContent(
                request.Change, request.Payload, context.Caller()?.Via is not null), ApiJson.Options),
            change,
            request.Voters!,
            Ballots.QuorumOf("", request.Voters, request.Quorum, leastVoters: 0),
            Durations.Require("ttlMs", request.TtlMs, 100, Ballots.MaxTtlMs) ?? Ballots.DefaultTtlMs,
            request.AutoCommit ?? true));
    }

    public static void PopulateMetadata(ParameterInfo parameter, EndpointBuilder builder) => builder.Metadata.Add(new AcceptsMetadata([Answer.Json], typeof(ProposeRequest)));

    private static Request Read(in ReadOnlySequence<byte> body)
    {
        try
        {
            return JsonSerializer.Deserialize<Request>(body.ToArray(), Strict) ?? throw new JsonException("The body must be an object.");
        }
        catch (JsonException error) when (error.Path is ['$', '.', .. var member])
        {
            throw new InvalidArgumentException(member, $"'{member}' is not valid JSON, has the wrong type, or has a duplicate member.");
        }
    }

    private static async Task<ReadOnlyMemory<byte>> ChangeOfAsync(ReadOnlyMemory<byte> json, HttpContext context)
    {
        if (JsonElement.Parse(json.Span) is not { ValueKind: JsonValueKind.Object } members
            || members.EnumerateObject().Any(member => member is { Name: not ("compare" or "then"), Value.ValueKind: not JsonValueKind.Null }))
        {
            throw new InvalidArgumentException(
                "change", "'change' must be a transaction with only 'then' and, optionally, 'compare', because voters approve a single outcome.");
        }

        try
        {
            var transaction = TransactionBody.Parse(new ReadOnlySequence<byte>(json), context, context.Rights()).Command;
            if (Owner.Of(context) is { } owner)
            {
                await owner.BindAsync(transaction, context.RequestServices.GetRequiredService<ClusterClient>(), context.RequestAborted);
            }

            return ProposalOpen.Encode(transaction);
        }
        catch (InvalidArgumentException invalid)
        {
            throw new InvalidArgumentException($"change.{invalid.Field}", invalid.Message);
        }
    }

    private sealed record Request(string? Subject, IReadOnlyList<string>? Voters, JsonElement? Change, JsonElement? Payload, int? Quorum, long? TtlMs, bool? AutoCommit);
}
