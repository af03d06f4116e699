using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Simulation.Invariants;
using Quorate.Simulation.Running;
using Quorate.Simulation.Time;

namespace Quorate.Simulation.Clients;

/// <summary>Funds an account and spends from it: directly, in two phases, in chains and through metered writes. It retries by transfer id alone.</summary>
internal sealed class SimPayer
{
    private const double ThinkTime = 50 * Duration.Millisecond;
    private const int PendingTtlMs = 200;
    private const string Bank = LedgerWatch.Prefix + "bank";

    private readonly World _world;
    private readonly SimGateway _gateway;
    private readonly SeededRandom _random;
    private readonly string _account;
    private readonly Queue<Command> _next = [];
    private int _transfers;

    public SimPayer(World world, int number, SimGateway gateway, SeededRandom random)
    {
        (_world, _gateway, _random, _account) = (world, gateway, random, $"{LedgerWatch.Prefix}{number}");
        _next.Enqueue(new LedgerAccountPut(Bank, IsIssuer: true, null));
        _next.Enqueue(new LedgerAccountPut(_account, IsIssuer: false, null));
        _next.Enqueue(new LedgerMeterPut(_account + "/", _account, Bank, PricePerByte: 1, MeteredAreas.Keys));
        Rest();
    }

    private void Rest() => _world.Time.After(_random.Exponential(ThinkTime), Act);

    private void Act()
    {
        if (_next.Count == 0)
        {
            Plan();
        }

        _gateway.Execute(_next.Peek(), null, null, outcome =>
        {
            if (outcome.Result is { } result and not CommandResult.FormatTooNew)
            {
                _world.Check.Oracle.Ledger.Answered(_next.Dequeue(), result);
            }

            Rest();
        });
    }

    private void Plan()
    {
        switch (_random.Below(5))
        {
            case 0:
                _next.Enqueue(new KvPut(_account + "/key", null, null, new byte[1]));
                break;
            case 1:
                _next.Enqueue(new LedgerLink([Transfer(Bank, _account, null), Transfer(_account, Bank, null)]));
                break;
            case 2:
                var funding = Transfer(Bank, _account, null);
                _next.Enqueue(funding);
                _next.Enqueue(funding);
                break;
            default:
                var pending = _random.Chance(0.5) ? Transfer(Bank, _account, PendingTtlMs) : Transfer(_account, Bank, PendingTtlMs);
                _next.Enqueue(pending);
                _next.Enqueue(_random.Chance(0.3) ? new LedgerVoid(pending.Id, pending.From) : new LedgerPost(pending.Id, pending.From, pending.Amount / 2));
                break;
        }
    }

    private LedgerTransfer Transfer(string from, string to, long? ttlMs) => new($"{_account}-{++_transfers}", from, to, 2 + _random.Below(40), ttlMs, null);
}
