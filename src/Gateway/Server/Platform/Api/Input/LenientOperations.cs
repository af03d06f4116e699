namespace Quorate.Gateway.Api.Input;

/// <summary>
/// The operations of 0.3.0, which ignore an unknown name unless <see cref="InputRule"/> rejects it. Never add one.
/// </summary>
internal static class LenientOperations
{
    public static IReadOnlySet<string> All { get; } = """
        abortBlobUpload ackMessages ackRecords acknowledgeAlert acknowledgeIncident acquireLock acquireLocks acquirePermits
        acquireSystemLock actOnSystem addIncidentNote addMember addToCounter annotate approveRequest backup bondStake breakBarrier
        breakGlass browseMessages callProcedure campaign cancelRun checkConsistency closeSession commitProposal completeTask
        confirmBackup consumeRecords createClusterLinkStatement createCollection createLinkedTransfers createTransfer cutLink
        decideBrake deleteAccount deleteAlertChannel deleteAlertRule deleteBarrier deleteBlob deleteCached deleteCounter
        deleteDocument deleteKey deleteLedgerAccount deleteLedgerMeter deleteLimit deletePasskey deletePassword deleteProcedure
        deleteQueue deleteRole deleteRun deleteSavedView deleteSilence deleteSystem deleteSystemValue deleteWorkflow
        dequeueMessages dropCollection dryRunProcedure endBreakGlass enqueueMessages enterBarrier exportArchive exportAudit
        exportIncident exportSeries extendMessages failTask forceReleaseLock getAccount getAlertPreview getAnchorProof getArchive
        getBarrier getBeliefs getBlob getBlobTransfers getBlobUpload getCacheStats getCached getChunk getCluster getClusterLink
        getCollection getConflict getConsortium getCounter getDocument getElection getEventRouting getEventStatistics
        getFacetSummary getGenesis getIdentity getIncident getIncidentTimeline getJob getJobFailures getJobOperation getKey
        getKeyRevision getLedgerAccount getLedgerMeter getLedgerSpend getLedgerStatement getLedgerSummary getLimit getLock
        getLockHistory getMessage getMotion getOutcome getOverview getPast getProcedure getProcedureVersion getProposal getQueue
        getQueueHistory getReceipt getRegions getRun getSavedView getSeries getSession getSettings getStake getState getSyncQueue
        getSyncSnapshot getSyncStatus getSystem getSystemGroup getSystemKey getSystemKeyContent getSystemStream getSystemTopic
        getSystemValue getTaskQueue getTimeline getTransfer getWaitGraph getWorkflow hasChunks headBlob healLink healNode
        holdElection invite isolateNode issueToken keepSessionAlive leaveBarrier listAccounts listAlertChannels listAlertHistory
        listAlertMetrics listAlertRules listAlerts listAnnotations listApprovals listAudit listBarriers listBlobs listBrakes
        listChanges listClients listClusterLinks listCollections listConflicts listCounters listDocuments listElections listEvents
        listIncidents listJobOperations listJobs listKeyFolders listKeyRevisions listKeys listLeaders listLedgerAccounts
        listLedgerMeters listLimits listLocks listMembers listMotions listPendingEntries listPendingTransfers listPolicies
        listProblems listProcedureVersions listProcedures listProposals listQueues listRoles listRuns listSavedViews listSessions
        listSilences listSlowCommands listStreamConsumers listSystemClients listSystemConflicts listSystemKeys listSystemLag
        listSystemLeaders listSystemLocks listSystemMembers listSystemMessages listSystemQueues listSystems listTaskQueues
        listWorkflows misbehave nackMessages openSession postTransfer preflightKeys previewSystemAction proclaim produceRecords
        propose proposeMotion publishEvent publishToChannel pullSyncLog purgeQueue putAccount putAlertChannel putAlertRule putBlob
        putCached putDocument putEventRouting putKey putLedgerAccount putLedgerMeter putLimit putProcedure putQueue putRole
        putSavedView putState putSystem putWorkflow redriveQueue rejectRequest releaseLock releaseLocks releaseSystemLock
        releaseTask removeFollower removeMember renewLock renewLocks renewSystemLock renewTask renewTerm reportClusterLinkConflict
        reportFollower requeueMessages resign resolveConflict resolveConflicts restore resumeRun retrySyncQueue revokeToken
        runBatch runTransaction setCounter setSyncRetention setSystemValue signalRun silence startNode startRun stopNode
        submitClusterLinkStatement submitEvidence subscribeToChannel swapSystemValue tailRecords takeTask testAlertChannel
        testNewAlertChannel testSystem transferLeadership transferOverClusterLink triggerSync unbondStake undoConflict verifyAudit
        voidTransfer voteOnMotion voteOnProposal watchCluster watchEvents watchKeys watchLocks withdrawProposal
        """.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries).ToHashSet();

    /// <summary>
    /// The operations that accept <c>If-Match</c> since 0.6.0 or later. They ignored names such as <c>version</c>
    /// before, so
    /// they must not reject those as mistakes for the header.
    /// </summary>
    public static IReadOnlySet<string> WithLaterPrecondition { get; } = """
        createCollection deleteAccount deleteAlertChannel deleteAlertRule deleteLimit deleteQueue deleteRole
        deleteSavedView deleteSystem dropCollection putAccount putAlertChannel putAlertRule putLimit putQueue putRole
        putSavedView setSyncRetention
        breakBarrier cancelRun closeSession decideBrake deleteBarrier deleteLedgerAccount deleteLedgerMeter
        deletePassword deleteProcedure deleteRun deleteWorkflow forceReleaseLock putLedgerMeter putWorkflow
        removeFollower resumeRun
        """.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries).ToHashSet();

    /// <summary>
    /// As <see cref="WithLaterPrecondition"/>, for those that accept <c>Idempotency-Key</c> since 0.10.0.
    /// </summary>
    public static IReadOnlySet<string> WithLaterKey { get; } = """
        acknowledgeIncident ackRecords acquirePermits annotate confirmBackup consumeRecords cutLink healLink healNode
        holdElection isolateNode misbehave putBlob startNode stopNode testAlertChannel testNewAlertChannel
        transferLeadership triggerSync
        """.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries).ToHashSet();
}
