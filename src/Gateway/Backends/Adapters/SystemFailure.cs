namespace Quorate.Gateway.Adapters;

internal sealed class SystemFailure(SystemGap gap) : Exception($"{gap.Request}: {gap.Why}")
{
    public SystemGap Gap => gap;
}
