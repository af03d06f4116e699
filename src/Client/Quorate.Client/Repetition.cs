using System.Net.Http.Json;
using System.Web;

namespace Quorate.Client;

/// <summary>Whether a request may be sent twice, and how long its answer may take.</summary>
/// <param name="NeedsKey">It is safe only with an idempotency key.</param>
/// <param name="Wait">How long it asks the gateway to wait.</param>
internal readonly record struct Repetition(bool IsSafe, bool NeedsKey, bool IsRenewal, TimeSpan Wait)
{
    /// <summary>
    /// What is written there must work without a quorum, or is another command each time, so it gets no key.
    /// </summary>
    private static readonly string[] Acts = [Routes.Access, Routes.Alerts, Routes.Annotations, Routes.Blobs, Routes.Cluster, Routes.FaultInjection, Routes.Sync, Routes.Systems];

    /// <summary>They do no harm twice, and their keys would push others out of the cluster's memory.</summary>
    private static readonly string[] Renewals = ["renew", "extend", "keepalive"];

    /// <summary>How long a gateway can wait for a broker, or for another gateway's attempt with the same key.</summary>
    private static readonly TimeSpan BrokerWait = TimeSpan.FromSeconds(45);

    /// <summary>A part takes as long as the network needs. Probes detect a gateway that is frozen.</summary>
    private static readonly TimeSpan PartWait = TimeSpan.FromDays(1);

    /// <summary>Present on a part of a blob, and true once it has been sent again.</summary>
    private static readonly HttpRequestOptionsKey<bool> BlobPart = new("Quorate.BlobPart");

    /// <summary>The wait by which the cluster extends the retention of the request's key.</summary>
    public TimeSpan KeyWait { get; private init; } = Wait;

    /// <summary>Allows the request to be repeated. Its sender handles the errors that a repetition causes.</summary>
    public static void MarkAsBlobPart(HttpRequestMessage request) => request.Options.Set(BlobPart, false);

    public static void NoteRepeated(HttpRequestMessage request)
    {
        if (request.Options.TryGetValue(BlobPart, out _))
        {
            request.Options.Set(BlobPart, true);
        }
    }

    public static bool WasRepeated(HttpRequestMessage part) => part.Options.TryGetValue(BlobPart, out var was) && was;

    public static Repetition Of(HttpRequestMessage request)
    {
        if (request.Options.TryGetValue(BlobPart, out _))
        {
            // Only a whole blob has a key. A part of an upload cannot be applied twice.
            var isWhole = request.Content?.Headers.ContentRange is null;
            return new(IsSafe: true, NeedsKey: isWhole, IsRenewal: false, PartWait);
        }

        var (url, isPost) = (request.RequestUri!, request.Method == HttpMethod.Post);
        if (request.Method == HttpMethod.Get || IsBelow(Routes.KvPreflight) || (isPost && url.Segments[^1] == "dry-run" && IsBelow(Routes.Procedures)))
        {
            return new(IsSafe: true, NeedsKey: false, IsRenewal: false, url.Query.Length == 0 ? TimeSpan.Zero : WaitIn(url.Query));
        }

        if (IsBelow(Routes.ClusterLinks))
        {
            // Sequence numbers and transfer ids make these writes happen once.
            return new(IsSafe: true, NeedsKey: false, IsRenewal: false, TimeSpan.Zero);
        }

        if ((request.Content as JsonContent)?.Value is (ProduceRequest or ConsumeRecordsRequest or AckRecordsRequest) and var records)
        {
            return new(IsSafe: true, NeedsKey: records is ProduceRequest, IsRenewal: false, BrokerWait + WaitOf((records as IWaitingRequest)?.WaitMs))
            {
                KeyWait = TimeSpan.Zero,
            };
        }

        // A second acknowledgement would also cover the alerts that began in between.
        var acknowledgesIncident = IsBelow(Routes.Incidents) && url.Segments[^1] == "acknowledge";
        var isSafe = request.Content is null or JsonContent && !Acts.Any(IsBelow) && !acknowledgesIncident;
        var isRenewal = isPost && Renewals.Contains(url.Segments[^1].Split(':')[^1]) && !IsBelow(Routes.Events);

        // Permits that are taken twice are wasted, and the limit holds.
        return new(isSafe, isSafe && !isRenewal && !(isPost && IsBelow(Routes.Limits)), isRenewal, WaitOf(((request.Content as JsonContent)?.Value as IWaitingRequest)?.WaitMs));

        bool IsBelow(string route) => url.AbsolutePath.StartsWith(route, StringComparison.Ordinal);
    }

    private static TimeSpan WaitIn(string query) => WaitOf(long.TryParse(HttpUtility.ParseQueryString(query)["waitMs"], out var asked) ? asked : null);

    private static TimeSpan WaitOf(long? ms) => TimeSpan.FromMilliseconds(Math.Clamp(ms ?? 0, 0, int.MaxValue));
}
