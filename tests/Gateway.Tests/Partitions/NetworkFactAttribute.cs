namespace Quorate.Gateway.Tests.Partitions;

/// <summary>A test that creates a <see cref="TestNetwork"/>.</summary>
internal sealed class NetworkFactAttribute : ServerFactAttribute
{
    public NetworkFactAttribute()
        : base("ip")
    {
        if (!Environment.IsPrivilegedProcess)
        {
            Skip ??= "needs root, for network namespaces";
        }
    }
}
