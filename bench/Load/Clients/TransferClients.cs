using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.Unicode;
using Quorate.Bench.Peers;
using Quorate.Contracts;

namespace Quorate.Bench.Load.Clients;

/// <summary>Draws the transfers for one system: a new, scattered id each time, from one of the payers to one of the payees.</summary>
internal sealed class TransferSource
{
    /// <summary>Accounts 0 to 999 pay, and accounts from 1,000 receive.</summary>
    public const int Payers = 1000;

    /// <summary>Multiplying by an odd number permutes the 64-bit integers.</summary>
    private const ulong Scatter = 0x9E3779B97F4A7C15;

    private ulong _count;

    public int Payees { get; set; } = 1;

    public (ulong Id, int From, int To) Next()
    {
        var id = ++_count * Scatter;
        return (id, (int)((id >> 40) % Payers), Payers + ((int)((id >> 16) & 0xFFFFFF) % Payees));
    }
}

/// <summary>Sends one transfer in each request, or several in a batch.</summary>
internal sealed class QuorateTransferClient(GatewayProcess gateway, TransferSource source, int perRequest) : Http1Client(gateway.EndPoint)
{
    private const int MaxTransferBytes = 128;

    private readonly byte[] _head = Head(gateway.EndPoint, perRequest == 1 ? Routes.LedgerTransfers : Routes.Batch, gateway.Token);
    private readonly byte[] _body = new byte[(perRequest + 1) * MaxTransferBytes];
    private LoadRun? _run;
    private long _begunAt;

    public override void Begin(LoadRun run)
    {
        (_run, _begunAt) = (run, Stopwatch.GetTimestamp());
        var length = 0;
        for (var i = 0; i < perRequest; i++)
        {
            var (id, payer, payee) = source.Next();
            var start = perRequest == 1 ? "{" : i == 0 ? """{"operations":[{"op":"transfer",""" : """,{"op":"transfer",""";
            var end = perRequest > 1 && i == perRequest - 1 ? "}]}" : "}";
            Utf8.TryWrite(_body.AsSpan(length), $"{start}\"id\":\"{id:x16}\",\"from\":\"{payer}\",\"to\":\"{payee}\",\"amount\":1{end}", out var written);
            length += written;
        }

        Post(_head, _body.AsSpan(0, length));
    }

    protected override void Answered(ReadOnlySpan<byte> body)
    {
        if (body.Count("\"replayed\":false"u8) != perRequest)
        {
            throw new BenchException($"a transfer was not applied: {Encoding.UTF8.GetString(body)}");
        }

        if (_run!.Complete(perRequest, _begunAt))
        {
            Begin(_run);
        }
    }
}

/// <summary>Runs one prepared statement for each transfer, over PostgreSQL's extended query protocol: one transaction and one round trip.</summary>
internal sealed class PostgresTransferClient : LoadClient
{
    public const string Schema = "create table accounts (id int primary key, balance bigint not null check (balance >= 0)) with (fillfactor = 20);"
        + "create table transfers (id text collate \"C\" primary key, debit int not null, credit int not null, amount bigint not null, at timestamptz)";

    private const string Statement = "with recorded as (insert into transfers values ($1, $2, $3, 1, now())), "
        + "credited as (update accounts set balance = balance + 1 where id = $3) update accounts set balance = balance - 1 where id = $2";

    private const int ProtocolVersion = 3 << 16;
    private const int HeaderBytes = 5;

    private readonly TransferSource _source;
    private readonly ArrayBufferWriter<byte> _request = new();
    private LoadRun? _run;
    private long _begunAt;

    /// <summary>The number of ReadyForQuery messages that are outstanding.</summary>
    private int _awaited = 2;

    public PostgresTransferClient(IPEndPoint server, string user, TransferSource source)
        : base(server)
    {
        _source = source;
        var parameters = Encoding.ASCII.GetBytes($"user\0{user}\0\0");
        Number(8 + parameters.Length);
        Number(ProtocolVersion);
        _request.Write(parameters);
        Message('P', Encoding.ASCII.GetBytes($"t\0{Statement}\0\0\0"));
        Message('S', []);
        Send(_request.WrittenSpan);
        while (_awaited > 0)
        {
            Receive();
        }
    }

    public override bool IsIdle => _awaited == 0;

    public override void Begin(LoadRun run)
    {
        (_run, _begunAt, _awaited) = (run, Stopwatch.GetTimestamp(), 1);
        var (id, payer, payee) = _source.Next();

        // Bind: the unnamed portal, the statement, no format codes, three text parameters with their lengths, and no result formats.
        Span<byte> bind = stackalloc byte[64];
        Utf8.TryWrite(bind, $"\0t\0\0\0\0\u0003\0\0\0\u0010{id:x16}\0\0\0\u0004{payer:D4}\0\0\0\u0004{payee:D4}\0\0", out var length);
        _request.ResetWrittenCount();
        Message('B', bind[..length]);
        Message('E', "\0\0\0\0\0"u8);
        Message('S', []);
        Send(_request.WrittenSpan);
    }

    protected override int Take(ReadOnlySpan<byte> received)
    {
        var length = received.Length < HeaderBytes ? int.MaxValue : 1 + BinaryPrimitives.ReadInt32BigEndian(received[1..]);
        if (received.Length < length)
        {
            return 0;
        }

        if (received[0] == 'E')
        {
            throw new BenchException($"PostgreSQL reported {Encoding.UTF8.GetString(received[HeaderBytes..length]).Replace('\0', ' ')}");
        }

        if (received[0] == 'Z' && --_awaited == 0 && _run?.Complete(1, _begunAt) == true)
        {
            Begin(_run);
        }

        return length;
    }

    private void Message(char type, ReadOnlySpan<byte> body)
    {
        _request.Write([(byte)type]);
        Number(sizeof(int) + body.Length);
        _request.Write(body);
    }

    private void Number(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(_request.GetSpan(sizeof(int)), value);
        _request.Advance(sizeof(int));
    }
}
