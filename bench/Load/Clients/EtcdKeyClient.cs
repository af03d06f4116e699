using System.Diagnostics;
using System.Net;
using Quorate.Bench.Peers;

namespace Quorate.Bench.Load.Clients;

/// <summary>Writes or reads the next keys of a ring through etcd's gRPC API.</summary>
internal sealed class EtcdKeyClient : Http2Client
{
    private readonly Workload _workload;
    private readonly KeyRing _keys;
    private readonly byte[] _headers;
    private readonly byte[] _body;
    private readonly int[] _places;
    private LoadRun? _run;
    private long _begunAt;

    public EtcdKeyClient(IPEndPoint member, Workload workload, KeyRing keys)
        : base(member)
    {
        (_workload, _keys) = (workload, keys);
        (var path, _body) =
            workload.Operations > 1 ? (EtcdApi.TxnPath, EtcdApi.BatchTxn(KeyRing.Placeholder, workload.Written))
            : workload.IsWrite ? (EtcdApi.PutPath, EtcdApi.Put(KeyRing.Placeholder))
            : (EtcdApi.RangePath, EtcdApi.Range(KeyRing.Placeholder));
        _headers = Headers(member.ToString(), path, "application/grpc", ("te", "trailers"));
        _places = KeyRing.PlacesIn(_body);
    }

    public override void Begin(LoadRun run)
    {
        _run = run;
        _begunAt = Stopwatch.GetTimestamp();
        _keys.Fill(_body, _places, _workload);
        Post(_headers, _body);
    }

    protected override void Answered(ReadOnlySpan<byte> body)
    {
        if (body.Length <= (_workload.IsWrite ? EtcdApi.FrameHeaderBytes : Workload.ValueBytes))
        {
            throw new BenchException("etcd rejected a request, or returned no value");
        }

        if (_run!.Complete(_workload.Operations, _begunAt))
        {
            Begin(_run);
        }
    }
}
