using System.Diagnostics.Metrics;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Replication.Blobs;

/// <summary>The instruments of blobs.</summary>
internal sealed class BlobMeter(ClusterClient cluster, RegionBlobs own, BlobMonitor monitor, BlobTransfers transfers) : IInstruments
{
    public void Register(GatedMeter meter)
    {
        meter.CreateObservableGauge("quorate_blobs", () => cluster.Peek(state => state.Blobs.Count), description: "Blobs in the cluster.");
        meter.CreateObservableGauge("quorate_blob_bytes", () => cluster.Peek(state => state.Blobs.Bytes), description: "Total size of all blobs.");
        meter.CreateObservableGauge("quorate_blob_uploads", () => cluster.Peek(state => state.Blobs.Uploads.Count()), description: "Uploads in progress.");
        meter.CreateObservableCounter("quorate_blob_received_bytes_total", () => transfers.Received, description: "Bytes uploaded through this gateway.");
        meter.CreateObservableCounter("quorate_blob_sent_bytes_total", () => transfers.Sent, description: "Bytes downloaded through this gateway.");
        meter.CreateObservableCounter(
            "quorate_blob_arrived_bytes_total", () => transfers.Arrived, description: "Blob bytes that this gateway fetched from other regions.");
        meter.CreateObservableGauge(
            "quorate_blob_arriving", () => Region(status => status.Arriving),
            description: "Blobs from other regions that are not yet readable in this region.");
        meter.CreateObservableCounter(
            "quorate_blob_region_chunks_fetched_total", () => Region(status => status.FetchedFromRegions), description: "Chunks fetched from other regions.");
        meter.CreateObservableCounter(
            "quorate_blob_region_chunks_corrupt_total", () => Region(status => status.CorruptFromRegions),
            description: "Chunks that arrived corrupt from other regions.");
        meter.CreateObservableGauge("quorate_blob_chunks", () => Each(node => node.Chunks), description: "Chunks on a node's disk.");
        meter.CreateObservableGauge("quorate_blob_chunks_missing", () => Each(node => node.Missing), description: "Chunks that a node needs but lacks.");
        meter.CreateObservableCounter("quorate_blob_chunks_fetched_total", () => Each(node => node.Fetched), description: "Chunks fetched from other nodes.");
        meter.CreateObservableCounter(
            "quorate_blob_chunks_corrupt_total", () => Each(node => node.Corrupt), description: "Corrupt chunks found on a node's disk.");
        meter.CreateObservableCounter(
            "quorate_blob_chunks_repaired_total", () => Each(node => node.Repaired), description: "Corrupt chunks replaced with intact copies.");

        IEnumerable<Measurement<long>> Region(Func<BlobStatus, long> value) =>
            monitor.All.Select(item => new Measurement<long>(value(item.Status), new KeyValuePair<string, object?>("region", item.Region)));

        IEnumerable<Measurement<long>> Each(Func<NodeBlobsView, long> value) =>
            monitor.NodesOf(own).Select(node => new Measurement<long>(value(node), new KeyValuePair<string, object?>("node", node.Node)));
    }
}
