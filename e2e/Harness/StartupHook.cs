/// <summary>The runtime requires this name, without a namespace. See <see cref="GatewayHost"/>.</summary>
internal static class StartupHook
{
    public static void Initialize() => new GatewayHost().Serve();
}
