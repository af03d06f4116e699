using Xunit.Sdk;

namespace Quorate.Testing;

/// <summary>A test that needs programs on this machine. See <see cref="LocalServer.WhySkipped"/>.</summary>
[TraitDiscoverer(ServerTrait.TypeName, ServerTrait.AssemblyName)]
internal class ServerFactAttribute : FactAttribute, ITraitAttribute
{
    public ServerFactAttribute(params string[] programs) => Skip = LocalServer.WhyMissing(programs);
}

/// <inheritdoc cref="ServerFactAttribute"/>
[TraitDiscoverer(ServerTrait.TypeName, ServerTrait.AssemblyName)]
internal sealed class ServerTheoryAttribute : TheoryAttribute, ITraitAttribute
{
    public ServerTheoryAttribute(params string[] programs) => Skip = LocalServer.WhyMissing(programs);
}

internal sealed class RedisFactAttribute() : ServerFactAttribute("redis-server");

internal sealed class ValkeyFactAttribute : ServerFactAttribute
{
    public ValkeyFactAttribute() =>
        Skip = LocalServer.WhyMissing("redis-server") ?? (LocalServer.IsOnPath("valkey-server") ? null : "valkey-server is not installed");
}

internal sealed class EtcdFactAttribute() : ServerFactAttribute("etcd", "etcdctl");

/// <summary>A test that needs a program which Debian cannot provide. Without it the test is skipped everywhere.</summary>
internal class OptionalToolFactAttribute : ServerFactAttribute
{
    public OptionalToolFactAttribute(string program) =>
        Skip = Needs.WhyUnmet(program) ?? (LocalServer.IsOnPath(program) ? null : $"{program} is not installed");
}
