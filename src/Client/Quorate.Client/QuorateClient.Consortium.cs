using System.Text.Json;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    private Action<string>? _onReceipt;
    private bool _overrides;

    /// <summary>A client that requests a receipt for each write, in Byzantine mode.</summary>
    /// <param name="onReceipt">Receives the receipt's id for <see cref="GetReceiptAsync"/>, before the write returns or throws its refusal.</param>
    public QuorateClient WithReceipts(Action<string> onReceipt) => Copy(copy => copy._onReceipt = onReceipt);

    /// <summary>A client whose writes become votes when a policy or an owner denies them, in Byzantine mode.</summary>
    /// <remarks>Such a write throws <see cref="QuorateException"/> with <c>agreement_required</c>, unless its vote completes the motion.</remarks>
    public QuorateClient WithOverride() => Copy(copy => copy._overrides = true);

    /// <summary>Fetches a receipt. <c>quorate verify</c> reads its JSON.</summary>
    /// <param name="id">From <see cref="WithReceipts"/>, or the revision of any write.</param>
    public Task<ReceiptView> GetReceiptAsync(string id, CancellationToken cancellation = default) => GetAsync<ReceiptView>(Routes.Receipt(id), cancellation);

    /// <summary>Fetches the proof that the anchor of a range of blocks contains the header at a height. Only a gateway that posts anchors has it.</summary>
    public Task<AnchorProofView> GetAnchorProofAsync(long first, long last, long height, CancellationToken cancellation = default) =>
        GetAsync<AnchorProofView>(Routes.AnchorProof(first, last, height), cancellation);

    /// <summary>The state of consensus in Byzantine mode. Needs no quorum.</summary>
    /// <exception cref="QuorateException"><c>needs_consortium</c> in another mode.</exception>
    public Task<ConsortiumView> GetConsortiumAsync(CancellationToken cancellation = default) => GetAsync<ConsortiumView>(Routes.Consortium, cancellation);

    /// <summary>The genesis file. A verifier must obtain its copy from a source that it trusts.</summary>
    public Task<JsonElement> GetGenesisAsync(CancellationToken cancellation = default) => GetAsync<JsonElement>(Routes.Genesis, cancellation);

    /// <summary>All policies, ordered by area and prefix.</summary>
    public Task<Page<PolicySpec>> ListPoliciesAsync(CancellationToken cancellation = default) => GetAsync<Page<PolicySpec>>(Routes.Policies, cancellation);

    /// <summary>The open motions, oldest first.</summary>
    public Task<Page<MotionView>> ListMotionsAsync(int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        ListAsync<MotionView>(Routes.Motions, prefix: null, limit, cursor, cancellation);

    /// <summary>A motion that is pending or has ended recently.</summary>
    public Task<MotionView> GetMotionAsync(long id, CancellationToken cancellation = default) => GetAsync<MotionView>(Routes.Motion(id), cancellation);

    /// <summary>Opens a motion with this member's vote, or votes for the open motion that has the same change.</summary>
    /// <remarks>A link keeps each setting that is null, unless this client is <see cref="Replacing"/>.</remarks>
    public Task<MotionResponse> ProposeMotionAsync(MotionRequest request, string? reason = null, CancellationToken cancellation = default)
    {
        var message = Request(HttpMethod.Post, Routes.Motions, request, reason);
        if (request.OpenLink is not null && !_resetsNulls)
        {
            var type = ClientJson.Contract.GetTypeInfo(typeof(MotionRequest));
            var body = JsonSerializer.SerializeToNode(request, type)!;
            var link = body["openLink"]!.AsObject();
            foreach (var (name, _) in link.Where(member => member.Value is null).ToList())
            {
                link.Remove(name);
            }

            message.Content = new StringContent(body.ToJsonString(type.Options), null, "application/json");
        }

        return SendAsync<MotionResponse>(message, cancellation);
    }

    /// <param name="request">Null votes for the motion as the gateway's own member.</param>
    public Task<MotionResponse> VoteOnMotionAsync(
        long id, MotionVoteRequest? request = null, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<MotionResponse>(Request(HttpMethod.Post, $"{Routes.Motion(id)}/vote", request ?? new(), reason), cancellation);

    /// <summary>Makes a member of the gateway's own process misbehave until it is healed with <see cref="ActOnNodeAsync"/>.</summary>
    /// <param name="behavior">One of <see cref="Misbehaviors"/>.</param>
    public Task<MemberFault> MisbehaveAsync(string member, string behavior, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<MemberFault>(
            Request(HttpMethod.Post, Routes.NodeFault(member, FaultActions.Misbehave), new MisbehaveRequest(behavior), reason), cancellation);
}
