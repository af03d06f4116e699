namespace Quorate.Bench.Measure;

internal enum LeaderFailure
{
    /// <summary>SIGKILL. The leader's connections close.</summary>
    Killed,

    /// <summary>SIGSTOP in an idle cluster. Only a timeout reveals the failure.</summary>
    Frozen,

    /// <summary>SIGSTOP during a <see cref="WriteLoad"/>, which makes Quorate's election timeout longer.</summary>
    FrozenUnderLoad,
}
