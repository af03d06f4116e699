using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using Quorate.Core.Codec;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Approvals;

/// <summary>What an approval is for, as the replicated state keeps it.</summary>
/// <param name="Account">The name of who asks, for people.</param>
/// <param name="Body">As it was sent, but unpacked.</param>
/// <param name="Area">With level and name: what one must be allowed to, to agree.</param>
internal sealed record ApprovedRequest(string Account, string Method, string Target, string Body, string Area, string Level, string? Name)
{
    /// <summary>The objects that the request changes in the attached system <see cref="Name"/>; null if it is not about such objects.</summary>
    public IReadOnlyList<string>? Objects { get; init; }

    /// <summary>The option <c>payloads</c> of that system when the request was made; null if it was <c>open</c>.</summary>
    public string? Payloads { get; init; }

    public bool IsAllowedTo(Rights rights) => Objects?.All(each => rights.AllowsIn(Level, Name!, each)) ?? rights.Allows(Area, Level, Name);
}

/// <summary>
/// Holds up operations that the configuration names until somebody else has agreed. An approval is for exactly this request of this person, and for the state that the thing was in:
/// sent again, it is carried out once. The region that would carry it out holds it up, and keeps the approval.
/// </summary>
internal sealed class ApprovalGate(RequestDelegate next, ApprovalRules rules)
{
    private const int MaxBytes = 64 << 10;

    private static readonly string[] Conditions = [HeaderNames.IfMatch, HeaderNames.IfNoneMatch, Headers.Fencing];

    public async Task InvokeAsync(HttpContext context)
    {
        var (request, endpoint, caller) = (context.Request, context.GetEndpoint()!, context.Caller()!);
        if (caller.BreakGlassUntil is not null || DryRunQuery.IsAsked(request, endpoint))
        {
            await next(context);
            return;
        }

        var (cluster, need) = (context.RequestServices.GetRequiredService<ClusterClient>(), endpoint.Metadata.GetRequiredMetadata<Need>());
        var options = new WriteOptions(Reason: ReasonHeader.Read(request.Headers), Audit: WriteHeaders.AuditOf(context));
        var body = await ReadAsync(request, context.RequestAborted);
        var held = new ApprovedRequest(caller.Account, request.Method, request.Path + request.QueryString, Encoding.UTF8.GetString(body), need.Area!, need.LevelOf(request), need.NameOf(context, endpoint));
        var summarize = endpoint.Metadata.GetMetadata<HasSecrets>()?.Summarize;
        held = held with
        {
            Body = summarize?.Invoke(held.Body) ?? held.Body,
            Objects = endpoint.Metadata.GetMetadata<ChangedObjects>()?.Read(context, held.Body),
        };
        if (held is { Objects: not null, Name: { } system })
        {
            var policies = context.RequestServices.GetService<IPayloadPolicies>();
            held = held with { Payloads = policies?.PolicyOf(system, otherwise: PayloadPolicies.None) };
        }

        var (revision, name) = (endpoint.Metadata.GetMetadata<RevisionOf>(), (need with { IsByName = true }).NameOf(context, endpoint) ?? "");

        // The vote, or a change of the thing, may have come through another gateway a moment ago.
        await cluster.ReadAsync(state => state.AppliedIndex, context.RequestAborted);
        if (summarize is null && EarlierBody(cluster, caller.Person, held) is { } earlier && earlier != held.Body)
        {
            // The request continues with the text that the voters saw.
            (held, body) = (held with { Body = earlier }, Encoding.UTF8.GetBytes(earlier));
            (request.Body, request.ContentLength) = (new MemoryStream(body), body.Length);
            context.Features.Set<IRequestBodyPipeFeature>(new RequestBodyPipeFeature(context));
        }

        var (fingerprint, token) = cluster.Peek(state => (FingerprintOf(request, body, revision?.Read(state, name, held.Body)), revision?.Token?.Invoke(state, name)));
        var asked = cluster.Peek(state => state.Approvals.Find(caller.Person, fingerprint));
        if (asked is not null && (rules.IsOver(asked) || IsOfEarlierAccount(asked, context)))
        {
            // A no makes room for the new one.
            await cluster.ExecuteAsync(new ApprovalVote(asked.Id, asked.Voters.FirstOrDefault(asked.MayVote) ?? "", Agrees: false), WriteOptions.None, context.RequestAborted);
        }
        else if (asked is { IsGiven: true } && await cluster.ExecuteAsync(
            new ApprovalUse(caller.Person, fingerprint), options with { Reason = $"Approval {asked.Id}, given by {string.Join(", ", asked.Agreed)}." }, context.RequestAborted) is ApprovalResult.Used)
        {
            if (token is not null)
            {
                request.Headers.TryAdd(Headers.Fencing, FormattableString.Invariant($"{Uri.EscapeDataString(name)}:{token}"));
            }

            await next(context);
            return;
        }

        var open = new ApprovalOpen(
            caller.Person, $"{held.Method} {held.Target}", JsonSerializer.SerializeToUtf8Bytes(held, ContractJson.Options), fingerprint, rules.Voters, rules.Quorum, (long)ApprovalRules.Patience.TotalMilliseconds);
        var result = await cluster.ExecuteAsync(open, options, context.RequestAborted);
        if (result is not ApprovalResult.Waits waits || await cluster.ReadAsync(state => state.Approvals.Get(waits.Id), context.RequestAborted) is not { } approval)
        {
            await new Refusal(result).ExecuteAsync(context);
            return;
        }

        context.Response.Headers[Headers.Approval] = waits.Id.ToString(CultureInfo.InvariantCulture);
        await TypedResults.Accepted(Routes.Approvals, ApprovalEndpoints.ViewOf(approval)).ExecuteAsync(context);
    }

    /// <summary>A later account of the same name must not inherit an approval.</summary>
    private static bool IsOfEarlierAccount(Approval asked, HttpContext context)
    {
        var account = context.RequestServices.GetRequiredService<AccessDirectory>()
            .Peek(table => table.Get(AccessKind.Account, Uri.UnescapeDataString(asked.Account)));
        if (account is null || account.CreatedAt <= asked.CreatedAt)
        {
            return false;
        }

        // An account that a wrong clock has dated in the future could otherwise never use an approval.
        return Times.Of(account.CreatedAt) <= Times.Of(asked.CreatedAt) + ApprovalRules.Patience;
    }

    /// <summary>The body of this person's open approval for the same request, if it has the same JSON value.</summary>
    private static string? EarlierBody(ClusterClient cluster, string person, ApprovedRequest held)
    {
        var (subject, body) = ($"{held.Method} {held.Target}", Encoding.UTF8.GetBytes(held.Body));
        return cluster.Peek(state => state.Approvals.All().Where(each => each.Proposal is null && each.Account == person && each.Subject == subject).ToList())
            .Select(each => JsonSerializer.Deserialize<ApprovedRequest>(each.Content.Span, ContractJson.Options)!.Body)
            .FirstOrDefault(earlier => JsonValues.Equal(Encoding.UTF8.GetBytes(earlier), body));
    }

    private static string FingerprintOf(HttpRequest request, byte[] body, object? revision) => Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes<object?[]>(
        [request.Method, request.Path + request.QueryString, Array.ConvertAll(Conditions, header => request.Headers[header].ToString()), body, revision], ContractJson.Options)));

    /// <summary>Reads the body, and leaves it to be read again.</summary>
    /// <exception cref="InvalidArgumentException">It is too large to be looked at by people.</exception>
    private static async Task<byte[]> ReadAsync(HttpRequest request, CancellationToken cancel)
    {
        var body = (await request.BodyReader.ReadAtLeastAsync(MaxBytes + 1, cancel)).Buffer;
        var bytes = body.Length <= MaxBytes ? body.ToArray() : null;
        request.BodyReader.AdvanceTo(body.Start);
        return bytes ?? throw new InvalidArgumentException("body", $"This request requires approval, so it must have at most {MaxBytes} bytes.");
    }
}
