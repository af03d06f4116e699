using System.Diagnostics;
using System.Net;
using System.Text;
using Quorate.Bench.Peers;
using Quorate.Contracts;

namespace Quorate.Bench.Load.Clients;

/// <summary>Writes or reads the next keys of a ring through the gateway's REST API.</summary>
internal sealed class QuorateKeyClient : Http1Client
{
    private const string KeyPlaceholder = "????????????????????????????????";

    private readonly Workload _workload;
    private readonly KeyRing _keys;
    private readonly byte[] _head;
    private readonly byte[] _body;
    private readonly int[] _places;
    private readonly int _keyPlace;
    private LoadRun? _run;
    private long _begunAt;

    public QuorateKeyClient(GatewayProcess gateway, Workload workload, KeyRing keys)
        : this(gateway.EndPoint, gateway.Token, $"{Routes.Api}/kv", workload, keys)
    {
    }

    /// <param name="route">The path that precedes the name of a key.</param>
    public QuorateKeyClient(IPEndPoint server, string? token, string route, Workload workload, KeyRing keys)
        : base(server)
    {
        (_workload, _keys) = (workload, keys);
        var put = $$"""{"op":"put","key":"{{KeyRing.Placeholder}}","value":"{{workload.Written}}"}""";
        var (method, path, body) =
            IsBatch ? ("POST", $"{Routes.Api}/batch", $$"""{"operations":[{{string.Join(',', Enumerable.Repeat(put, workload.Operations))}}]}""")
            : workload.IsWrite ? ("PUT", $"{route}/{KeyRing.Placeholder}", $$"""{"value":"{{workload.Written}}"}""")
            : ("GET", $"{route}/{KeyRing.Placeholder}", "");
        var headers = workload.HasIdempotencyKey ? $"{Headers.IdempotencyKey}: {KeyPlaceholder}\r\n" : "";
        _head = Head(server, path, token, method, headers);
        _keyPlace = _head.AsSpan().IndexOf(Encoding.ASCII.GetBytes(KeyPlaceholder));
        _body = Encoding.UTF8.GetBytes(body);
        _places = KeyRing.PlacesIn(IsBatch ? _body : _head);
    }

    private bool IsBatch => _workload.Operations > 1;

    public override void Begin(LoadRun run)
    {
        _run = run;
        _begunAt = Stopwatch.GetTimestamp();
        _keys.Fill(IsBatch ? _body : _head, _places, _workload);
        if (_workload.HasIdempotencyKey)
        {
            Random.Shared.GetItems("0123456789abcdef"u8, _head.AsSpan(_keyPlace, KeyPlaceholder.Length));
        }

        Post(_head, _body);
    }

    protected override void Answered(ReadOnlySpan<byte> body)
    {
        if (IsBatch ? body.Count("\"ok\":true"u8) != _workload.Operations : !_workload.IsWrite && body.Length < Workload.ValueBytes)
        {
            throw new BenchException($"unexpected response: {Encoding.UTF8.GetString(body[..Math.Min(body.Length, 200)])}");
        }

        if (_run!.Complete(_workload.Operations, _begunAt))
        {
            Begin(_run);
        }
    }
}
