using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Quorate.Client;

#if FAST_BUILD
/// <summary>Uses reflection, because generating and compiling the metadata takes longer than the rest of this project.</summary>
internal static class ClientJson
{
    private static readonly DefaultJsonTypeInfoResolver Resolver = new();
#else
/// <summary>Everything that the client sends and is answered, so that it needs no reflection. A test finds what is missing here.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AccountView)), JsonSerializable(typeof(AckRequest)), JsonSerializable(typeof(AcquireLockRequest)), JsonSerializable(typeof(AcquireLockResponse))]
[JsonSerializable(typeof(AcquireLocksRequest)), JsonSerializable(typeof(AcquireLocksResponse)), JsonSerializable(typeof(AcquirePermitsRequest))]
[JsonSerializable(typeof(AcquirePermitsResponse)), JsonSerializable(typeof(AddMemberRequest)), JsonSerializable(typeof(AddToCounterRequest))]
[JsonSerializable(typeof(AlertPreview)), JsonSerializable(typeof(Page<AlertMetricView>)), JsonSerializable(typeof(PutAlertChannelRequest))]
[JsonSerializable(typeof(UpdateAlertRuleRequest))]
[JsonSerializable(typeof(AlertChannelView)), JsonSerializable(typeof(AlertRuleView)), JsonSerializable(typeof(AlertView)), JsonSerializable(typeof(AnnotateRequest))]
[JsonSerializable(typeof(ApproveResponse)), JsonSerializable(typeof(ArchiveStatus)), JsonSerializable(typeof(AuditVerification)), JsonSerializable(typeof(BarrierView))]
[JsonSerializable(typeof(BatchRequest)), JsonSerializable(typeof(BatchResponse)), JsonSerializable(typeof(BlobStatus)), JsonSerializable(typeof(BlobUploadView))]
[JsonSerializable(typeof(BreakBarrierResponse)), JsonSerializable(typeof(BreakGlassResponse)), JsonSerializable(typeof(BusPayload)), JsonSerializable(typeof(CacheStats))]
[JsonSerializable(typeof(CacheView)), JsonSerializable(typeof(CampaignRequest)), JsonSerializable(typeof(CampaignResponse)), JsonSerializable(typeof(CollectionView))]
[JsonSerializable(typeof(CompleteTaskRequest)), JsonSerializable(typeof(ConflictView)), JsonSerializable(typeof(ConsistencyReport)), JsonSerializable(typeof(CounterResponse))]
[JsonSerializable(typeof(CounterView)), JsonSerializable(typeof(CreateCollectionRequest)), JsonSerializable(typeof(DeleteBlobResponse)), JsonSerializable(typeof(DeleteCacheResponse))]
[JsonSerializable(typeof(DeleteCounterResponse)), JsonSerializable(typeof(DeleteDocumentResponse)), JsonSerializable(typeof(DeleteKeyResponse))]
[JsonSerializable(typeof(DeleteLimitResponse)), JsonSerializable(typeof(DeleteQueueResponse)), JsonSerializable(typeof(DeletedResponse)), JsonSerializable(typeof(DeletionGuardRequest))]
[JsonSerializable(typeof(DeletionGuardResponse)), JsonSerializable(typeof(DequeueRequest)), JsonSerializable(typeof(DequeueResponse)), JsonSerializable(typeof(Dictionary<string, long>))]
[JsonSerializable(typeof(DocumentView)), JsonSerializable(typeof(DropCollectionResponse)), JsonSerializable(typeof(ElectionView)), JsonSerializable(typeof(EnqueueRequest))]
[JsonSerializable(typeof(EnqueueResponse)), JsonSerializable(typeof(EnterBarrierRequest)), JsonSerializable(typeof(EnterBarrierResponse)), JsonSerializable(typeof(EventRoutingView))]
[JsonSerializable(typeof(EventStatistics)), JsonSerializable(typeof(EventView)), JsonSerializable(typeof(ExtendRequest)), JsonSerializable(typeof(ExtendResponse))]
[JsonSerializable(typeof(FailTaskRequest)), JsonSerializable(typeof(FollowerStanding)), JsonSerializable(typeof(ForceReleaseLockResponse)), JsonSerializable(typeof(HeldLocksRequest))]
[JsonSerializable(typeof(HeldLocksResponse)), JsonSerializable(typeof(IReadOnlyList<NodeBelief>)), JsonSerializable(typeof(IdentityView)), JsonSerializable(typeof(InviteResponse))]
[JsonSerializable(typeof(IssueTokenRequest)), JsonSerializable(typeof(IssueTokenResponse)), JsonSerializable(typeof(KeyView)), JsonSerializable(typeof(KvWatchPayload))]
[JsonSerializable(typeof(LeaveBarrierRequest)), JsonSerializable(typeof(LeaveBarrierResponse)), JsonSerializable(typeof(LimitView)), JsonSerializable(typeof(LinkFault))]
[JsonSerializable(typeof(LiveMessage)), JsonSerializable(typeof(LockHistoryView)), JsonSerializable(typeof(LockView)), JsonSerializable(typeof(MemberChange))]
[JsonSerializable(typeof(MoveResponse)), JsonSerializable(typeof(NackRequest)), JsonSerializable(typeof(NodeFault)), JsonSerializable(typeof(OpenSessionRequest))]
[JsonSerializable(typeof(LedgerSummary)), JsonSerializable(typeof(Page<LedgerAccountView>)), JsonSerializable(typeof(PutLedgerAccountRequest))]
[JsonSerializable(typeof(Page<LedgerStatementLine>)), JsonSerializable(typeof(Page<LedgerTransferView>)), JsonSerializable(typeof(LedgerSpendView))]
[JsonSerializable(typeof(LinkedTransfersRequest)), JsonSerializable(typeof(LinkedTransfersResponse)), JsonSerializable(typeof(PostTransferRequest))]
[JsonSerializable(typeof(Page<LedgerMeterView>)), JsonSerializable(typeof(PutLedgerMeterRequest))]
[JsonSerializable(typeof(Page<ClusterLinkView>)), JsonSerializable(typeof(ClusterLinkStatementRequest)), JsonSerializable(typeof(ClusterLinkStatement))]
[JsonSerializable(typeof(ClusterLinkProgress)), JsonSerializable(typeof(ClusterLinkConflictRequest))]
[JsonSerializable(typeof(ClusterLinkTransferRequest)), JsonSerializable(typeof(ClusterLinkTransferResponse))]
[JsonSerializable(typeof(RestoreRequest))]
[JsonSerializable(typeof(PutProcedureRequest)), JsonSerializable(typeof(PutProcedureResponse)), JsonSerializable(typeof(ProcedureView))]
[JsonSerializable(typeof(Page<ProcedureView>)), JsonSerializable(typeof(Page<ProcedureSummary>)), JsonSerializable(typeof(CallProcedureRequest))]
[JsonSerializable(typeof(CallProcedureResponse)), JsonSerializable(typeof(DryRunProcedureRequest)), JsonSerializable(typeof(DryRunProcedureResponse))]
[JsonSerializable(typeof(TaskQueueView)), JsonSerializable(typeof(Page<TaskQueueView>)), JsonSerializable(typeof(JsonElement))]
[JsonSerializable(typeof(Page<AccountView>)), JsonSerializable(typeof(Page<AlertChannelView>)), JsonSerializable(typeof(Page<AlertRuleView>))]
[JsonSerializable(typeof(Page<AlertView>)), JsonSerializable(typeof(Page<ApprovalView>)), JsonSerializable(typeof(Page<AuditEntry>)), JsonSerializable(typeof(Page<BarrierView>))]
[JsonSerializable(typeof(Page<BlobView>)), JsonSerializable(typeof(Page<BusEventView>)), JsonSerializable(typeof(Page<ClientView>)), JsonSerializable(typeof(Page<CollectionView>))]
[JsonSerializable(typeof(Page<ConflictView>)), JsonSerializable(typeof(Page<CounterView>)), JsonSerializable(typeof(Page<DeletionGuardView>))]
[JsonSerializable(typeof(Page<DocumentView>)), JsonSerializable(typeof(Page<ElectionView>)), JsonSerializable(typeof(Page<EventView>)), JsonSerializable(typeof(Page<KeyFolderView>))]
[JsonSerializable(typeof(Page<KeyRevisionView>)), JsonSerializable(typeof(Page<KeyView>)), JsonSerializable(typeof(Page<LeaderTerm>)), JsonSerializable(typeof(Page<LimitView>))]
[JsonSerializable(typeof(Page<LockView>)), JsonSerializable(typeof(Page<MemberView>)), JsonSerializable(typeof(Page<ProposalView>)), JsonSerializable(typeof(Page<QueueMessageView>))]
[JsonSerializable(typeof(Page<QueueView>)), JsonSerializable(typeof(Page<RoleView>)), JsonSerializable(typeof(Page<RunSummary>)), JsonSerializable(typeof(Page<SessionView>))]
[JsonSerializable(typeof(Page<SilenceView>)), JsonSerializable(typeof(Page<SystemView>)), JsonSerializable(typeof(Page<WorkflowView>)), JsonSerializable(typeof(PastView))]
[JsonSerializable(typeof(OverviewView))]
[JsonSerializable(typeof(Problem)), JsonSerializable(typeof(ProblemsView)), JsonSerializable(typeof(ProclaimRequest)), JsonSerializable(typeof(ProposalResponse))]
[JsonSerializable(typeof(ProposalView)), JsonSerializable(typeof(ProposeRequest)), JsonSerializable(typeof(PublishEventRequest)), JsonSerializable(typeof(PublishEventResponse))]
[JsonSerializable(typeof(PurgeRequest)), JsonSerializable(typeof(PurgeResponse)), JsonSerializable(typeof(PutAccountRequest)), JsonSerializable(typeof(PutAlertRuleRequest))]
[JsonSerializable(typeof(PutBlobResponse)), JsonSerializable(typeof(PutCacheResponse)), JsonSerializable(typeof(PutDocumentRequest)), JsonSerializable(typeof(PutDocumentResponse))]
[JsonSerializable(typeof(PutKeyRequest)), JsonSerializable(typeof(PutKeyResponse)), JsonSerializable(typeof(PutLimitRequest)), JsonSerializable(typeof(PutLimitResponse))]
[JsonSerializable(typeof(PutQueueResponse)), JsonSerializable(typeof(PutRoleRequest)), JsonSerializable(typeof(PutStateRequest)), JsonSerializable(typeof(PutStateResponse))]
[JsonSerializable(typeof(PutSystemRequest)), JsonSerializable(typeof(QueueConfiguration)), JsonSerializable(typeof(QueueHistory)), JsonSerializable(typeof(QueueMessageView))]
[JsonSerializable(typeof(QueueView)), JsonSerializable(typeof(RedriveRequest)), JsonSerializable(typeof(RegionsView)), JsonSerializable(typeof(ReleaseLockRequest))]
[JsonSerializable(typeof(ReleaseLockResponse)), JsonSerializable(typeof(ReleaseTaskRequest)), JsonSerializable(typeof(RenewLockRequest)), JsonSerializable(typeof(RenewLockResponse))]
[JsonSerializable(typeof(RenewTaskRequest)), JsonSerializable(typeof(RenewTaskResponse)), JsonSerializable(typeof(RenewTermRequest)), JsonSerializable(typeof(RequeueRequest))]
[JsonSerializable(typeof(ResignRequest)), JsonSerializable(typeof(ResignResponse)), JsonSerializable(typeof(ResolveConflictRequest)), JsonSerializable(typeof(ResolveConflictResponse))]
[JsonSerializable(typeof(ResolveConflictsRequest)), JsonSerializable(typeof(ResolveConflictsResponse)), JsonSerializable(typeof(RetrySyncQueueResponse))]
[JsonSerializable(typeof(RoleView)), JsonSerializable(typeof(RouteEventsRequest)), JsonSerializable(typeof(RunResponse)), JsonSerializable(typeof(RunView))]
[JsonSerializable(typeof(SeriesView)), JsonSerializable(typeof(SessionOutcome)), JsonSerializable(typeof(SessionView)), JsonSerializable(typeof(SetCounterRequest))]
[JsonSerializable(typeof(SettingsView)), JsonSerializable(typeof(SettleResponse)), JsonSerializable(typeof(SharedStateView)), JsonSerializable(typeof(SignalRunRequest))]
[JsonSerializable(typeof(SilenceRequest)), JsonSerializable(typeof(SilenceView)), JsonSerializable(typeof(StartRunRequest)), JsonSerializable(typeof(SyncMessage))]
[JsonSerializable(typeof(SyncQueueView)), JsonSerializable(typeof(SyncRetentionView)), JsonSerializable(typeof(SyncStatus)), JsonSerializable(typeof(SystemActionRequest))]
[JsonSerializable(typeof(SystemEntries)), JsonSerializable(typeof(SystemPreview)), JsonSerializable(typeof(SystemView)), JsonSerializable(typeof(TakeTaskRequest))]
[JsonSerializable(typeof(TakeTaskResponse)), JsonSerializable(typeof(TimelineView)), JsonSerializable(typeof(Topology)), JsonSerializable(typeof(TransactionRequest))]
[JsonSerializable(typeof(TransactionResponse)), JsonSerializable(typeof(TransferLeadershipRequest)), JsonSerializable(typeof(TransferLeadershipResponse))]
[JsonSerializable(typeof(TriggerSyncRequest)), JsonSerializable(typeof(TriggerSyncResponse)), JsonSerializable(typeof(VoteRequest)), JsonSerializable(typeof(WaitGraph))]
[JsonSerializable(typeof(WorkflowDefinition)), JsonSerializable(typeof(WorkflowView)), JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(Page<SystemMember>)), JsonSerializable(typeof(Page<SystemLeader>)), JsonSerializable(typeof(Page<SystemLock>)), JsonSerializable(typeof(Page<SystemQueue>))]
[JsonSerializable(typeof(FacetSummary)), JsonSerializable(typeof(Page<SystemLag>)), JsonSerializable(typeof(Page<SystemConflict>))]
[JsonSerializable(typeof(AnchorProofView))]
[JsonSerializable(typeof(ConsortiumView)), JsonSerializable(typeof(Page<PolicySpec>)), JsonSerializable(typeof(Page<MotionView>))]
[JsonSerializable(typeof(BondRequest)), JsonSerializable(typeof(BondResponse))]
[JsonSerializable(typeof(EvidenceRequest)), JsonSerializable(typeof(EvidenceResponse))]
[JsonSerializable(typeof(MotionRequest)), JsonSerializable(typeof(MotionVoteRequest)), JsonSerializable(typeof(MotionResponse))]
[JsonSerializable(typeof(MisbehaveRequest)), JsonSerializable(typeof(MemberFault)), JsonSerializable(typeof(ReceiptView))]
internal sealed partial class ClientJson : JsonSerializerContext
{
    private static readonly ClientJson Resolver = new();
#endif

    public static readonly JsonSerializerOptions Contract = ContractJson.Configure(new() { TypeInfoResolver = Resolver, Converters = { new CompactValues() } });

    public static JsonTypeInfo<T> Of<T>() => (JsonTypeInfo<T>)Contract.GetTypeInfo(typeof(T));
}
