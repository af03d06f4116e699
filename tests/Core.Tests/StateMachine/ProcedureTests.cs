using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.Tests.StateMachine;

public sealed class ProcedureTests
{
    private readonly Replica _replica = new();

    public ProcedureTests() => _replica.Apply(new FormatRaise(FormatTable.Newest));

    [Fact]
    public void Define_BeforeTheFormatAllowsIt_IsRejected() => Assert.IsType<CommandResult.FormatTooNew>(new Replica().Apply(Define("a")));

    [Fact]
    public void Define_Repeatedly_KeepsTheLatestVersions_AcrossASnapshot()
    {
        for (var i = 1; i <= 25; i++)
        {
            _replica.Apply(Define($"source {i}"));
        }

        Assert.False(Assert.IsType<ProcedureResult.Defined>(_replica.Apply(Define("source 25"))).Changed);
        Assert.Equal(Enumerable.Range(6, 20).Reverse(), _replica.Restarted().State.Procedures.Versions("p").Select(each => (int)each.Version));
    }

    [Fact]
    public void Table_WithoutProcedures_AddsNothingToSnapshots()
    {
        _replica.Apply(Define("a"));
        _replica.Apply(new ProcedureDelete("p"));

        Assert.Empty(_replica.State.Procedures.Freeze());
        Assert.Equal(0, _replica.State.Procedures.Size);
    }

    [Fact]
    public void Commit_OfAReplacedVersion_Conflicts()
    {
        _replica.Apply(Define("a"));
        var commit = Commit("{}", read: 0, "1");
        _replica.Apply(new ProcedureDelete("p"));
        _replica.Apply(Define("a"));

        Assert.IsType<ProcedureResult.Conflict>(_replica.Apply(commit));
        Assert.Null(_replica.State.Kv.Get("k"));
    }

    [Fact]
    public void Commit_WithAKey_IsRememberedByItsArguments_AndAConflictIsNot()
    {
        _replica.Apply(Define("a"));

        Assert.IsType<ProcedureResult.Conflict>(_replica.Apply(Commit("""{"a":1,"b":2}""", read: 99, "0"), key: "once"));
        var first = Assert.IsType<ProcedureResult.Called>(_replica.Apply(Commit("""{"a":1,"b":2}""", read: 0, "1"), key: "once"));
        var restarted = _replica.Restarted();
        var retry = restarted.Apply(Commit("""{ "b": 2, "a": 1 }""", read: first.Revision, "2"), key: "once");

        Assert.Equal(Replica.Bytes(first), Replica.Bytes(retry));
        Assert.Equal(first.Revision, restarted.State.Kv.Get("k")!.Revision);
        Assert.IsType<CommandResult.IdempotencyKeyReused>(restarted.Apply(Commit("{}", read: first.Revision, "2"), key: "once"));
    }

    [Fact]
    public void Commit_InABatch_IsMalformed()
    {
        _replica.Apply(Define("a"));

        Assert.IsType<CommandResult.Malformed>(_replica.Apply(new Batch([Commit("{}", read: 0, "1")])));
    }

    private static ProcedureDefine Define(string source) => new("p", source, [], null, null);

    private static byte[] Json(string text) => System.Text.Encoding.UTF8.GetBytes(text);

    private ProcedureCommit Commit(string arguments, long read, string value) => new(
        "p",
        ProcedureCommit.DigestOf(Json(arguments)),
        _replica.State.Procedures.Get("p")!.Revision,
        new Transaction([new KvCondition("k", KvField.Revision, Relation.Equal, read)], [new KvPut("k", null, null, Json(value))], []),
        [],
        Json(value),
        new Contender(1, read, 1, 25));
}
